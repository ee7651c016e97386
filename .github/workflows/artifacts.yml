# Builds all packages, and tests the very tarballs that are published on every system that is supported.
name: artifacts

# By hand, it makes the file for the folder vendor/ of apps: docs/installation.md.
on:
  workflow_call:
  workflow_dispatch:

permissions: {}

env:
  # Same for all platforms, so that a binary can be built again from the tag.
  RUST_VERSION: 1.100.1

jobs:
  build:
    name: build ${{ matrix.platform }}
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        include:
          - { platform: linux-x64-gnu, triple: x86_64-unknown-linux-gnu, runner: ubuntu-24.04 }
          - { platform: linux-x64-musl, triple: x86_64-unknown-linux-musl, runner: ubuntu-24.04 }
          - { platform: linux-arm64-gnu, triple: aarch64-unknown-linux-gnu, runner: ubuntu-24.04-arm }
          - { platform: linux-arm64-musl, triple: aarch64-unknown-linux-musl, runner: ubuntu-24.04-arm }
          - { platform: darwin-arm64, triple: aarch64-apple-darwin, runner: macos-15 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - name: Rust
        env:
          TRIPLE: ${{ matrix.triple }}
        run: |
          rustup toolchain install "$RUST_VERSION" --profile minimal --target "$TRIPLE"
          rustup default "$RUST_VERSION"
      - name: Build, split off the debug symbols, run the release checks
        env:
          PLATFORM: ${{ matrix.platform }}
        run: npm run build:all -- --only "$PLATFORM" --rust installed --no-trial --debug-symbols
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: binary-${{ matrix.platform }}
          path: npm/${{ matrix.platform }}/*.node
          if-no-files-found: error
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: debug-${{ matrix.platform }}
          path: target/debug-symbols/*
          if-no-files-found: error

  pack:
    needs: build
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: binary-*
          merge-multiple: true
          path: binaries
      - run: node scripts/pack/index.js --all --binaries binaries packages
      - run: node scripts/cross/pack-vendor.js --binaries binaries vendor
      - run: node scripts/release/check-artifacts.js packages/*.tgz vendor/*.tgz
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: packages
          path: packages/*.tgz
          if-no-files-found: error
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: vendor
          path: vendor/*.tgz
          if-no-files-found: error

  # Not a container job: the actions themselves do not run in every one of these images.
  container:
    name: ${{ matrix.image }} on ${{ matrix.runner }}
    needs: pack
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
        # Alpine first: jambonz builds there.
        image: ["node:24-alpine", "node:26-slim", "debian:11", "rockylinux:8"]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: packages
          path: packages
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: vendor
          path: vendor
      - run: docker run --detach --rm --network host redis:7
      - name: Install and use the tarballs
        env:
          IMAGE: ${{ matrix.image }}
        # Images without a Node.js of their own get the runner's, which asks for glibc 2.28: no image is older.
        run: |
          node_home=$(dirname "$(dirname "$(readlink -f "$(command -v node)")")")
          docker run --rm --network host --volume "$PWD:/checkout:ro" --volume "$node_home:/opt/node:ro" "$IMAGE" sh -ec '
            command -v node >/dev/null || export PATH="/opt/node/bin:$PATH"
            node /checkout/__test__/consumers/smoke.js --vendor /checkout/vendor --redis 127.0.0.1:6379
            node /checkout/__test__/consumers/smoke.js --packages /checkout/packages --redis 127.0.0.1:6379'

  images:
    name: the Dockerfile of an app, and compose.yaml
    needs: pack
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: vendor
          path: vendor
      - name: Swap the package into an app, and build its image as docs/swap.md says
        run: |
          docker run --detach --rm --network host redis:7
          mkdir app && cd app
          echo '{"name":"app","dependencies":{"@jambonz/realtimedb-helpers":"^0.8.21"}}' > package.json
          npx --yes "file:$(ls ../vendor/*.tgz)" swap --yes --vendor ../vendor/*.tgz
          npm install
          cp ../__test__/consumers/everyday.js .
          echo node_modules > .dockerignore
          {
            printf 'FROM node:24-alpine\nWORKDIR /opt/app\n'
            # shellcheck disable=SC2016 # the backticks are Markdown
            sed -n '/^```dockerfile/,/^```$/{/^```/!p}' ../docs/swap.md
            echo 'COPY . .'
            echo 'CMD ["node", "everyday.js", "@jambonz/realtimedb-helpers", "127.0.0.1", "6379"]'
          } > Dockerfile
          docker build --tag app .
          docker run --rm --network host --read-only --user 1000 app
      - name: compose.yaml
        run: sudo "$(command -v node)" --test __test__/setup/real-images.js

  macos:
    needs: pack
    permissions:
      contents: read
    runs-on: macos-15
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: packages
          path: packages
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: vendor
          path: vendor
      - run: brew install redis && redis-server --save '' --daemonize yes
      - run: node __test__/consumers/smoke.js --vendor vendor --redis 127.0.0.1:6379
      - run: node __test__/consumers/smoke.js --packages packages --redis 127.0.0.1:6379
