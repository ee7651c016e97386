# The checks that take too long for every push, and the builds that depend on changing runner images, Rust targets and base images.
name: nightly

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions: {}

jobs:
  artifacts:
    permissions:
      contents: read
    uses: ./.github/workflows/artifacts.yml

  rehearsal:
    name: two releases to a local registry
    needs: artifacts
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: binary-*
          merge-multiple: true
          path: binaries
      - run: npm run rehearse -- --binaries binaries

  consumers:
    name: package managers, bundlers and Node.js versions
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm run consumers

  # CONTRIBUTING.md says what to do if this job fails.
  latest:
    name: the latest realtimedb-helpers and ioredis
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm run latest

  docker:
    name: the file for vendor/, made with Docker as docs/installation.md says
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: |
          # shellcheck disable=SC2016 # the backticks are Markdown
          sed -n '/^docker run/,/^```$/{/^```/!p}' docs/installation.md > made.sh
          sh -e made.sh
          docker run --detach --rm --network host redis:7
          docker run --rm --network host --volume "$PWD:/checkout:ro" node:24-alpine \
            node /checkout/__test__/consumers/smoke.js --vendor /checkout --redis 127.0.0.1:6379

  alpine:
    name: the Alpine tarball, built on ${{ matrix.runner }}
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, ubuntu-24.04]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - if: runner.os == 'macOS'
        run: brew install redis && redis-server --save '' --daemonize yes
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install --yes musl && docker run --detach --rm --network host redis:7
      - run: rustup target add x86_64-unknown-linux-musl
      - run: npm run pack:vendor -- --alpine
      - name: Use the tarball on the machine that built it
        run: node __test__/consumers/smoke.js --vendor . --redis 127.0.0.1:6379
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: alpine-${{ matrix.runner }}
          path: "*.tgz"
          if-no-files-found: error

  reproduce:
    name: two builds give the same tarball (${{ matrix.build }})
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        build: [alpine, release]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: rustup target add x86_64-unknown-linux-musl
      - env:
          BUILD: ${{ matrix.build }}
        run: npm run reproduce -- "--$BUILD"

  # The macOS runners have no Docker.
  alpine-image:
    name: the tarball from ${{ matrix.builder }} works on Alpine
    needs: alpine
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        builder: [macos-15, ubuntu-24.04]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: alpine-${{ matrix.builder }}
          path: vendor
      - run: |
          docker run --detach --rm --network host redis:7
          docker run --rm --network host --volume "$PWD:/checkout:ro" node:24-alpine \
            node /checkout/__test__/consumers/smoke.js --vendor /checkout/vendor --redis 127.0.0.1:6379

  servers:
    name: npm test on ${{ matrix.server }}
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        server: [redis-6.2, redis-7.0, redis-8.8, valkey-9.1]
    uses: ./.github/workflows/test.yml
    with:
      node: 26
      newest: true
      server: ${{ matrix.server }}
      # The repetitions choose their own servers, so one job is enough.
      repetitions: ${{ matrix.server == 'redis-7.0' }}

  newest-node:
    name: the client on the newest Node.js ${{ matrix.node }}
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        node: [24, 26]
    uses: ./.github/workflows/test.yml
    with:
      node: ${{ matrix.node }}
      newest: true
      part: client

  musl:
    name: the client on musl, as in Alpine
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml
    with:
      node: 24
      musl: true

  coverage:
    name: coverage of ${{ matrix.language }}
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        language: [js, rust]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - if: matrix.language == 'js'
        run: npm install --global c8@12.0.0
      - if: matrix.language == 'rust'
        run: |
          rustup component add llvm-tools
          cargo install cargo-llvm-cov --version 0.9.4 --locked
      - env:
          LANGUAGE_NAME: ${{ matrix.language }}
        run: .ci/coverage "$LANGUAGE_NAME"
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: coverage-${{ matrix.language }}
          path: coverage/${{ matrix.language }}
          if-no-files-found: error

  deep:
    name: ${{ matrix.check }} (${{ matrix.server }})
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        check:
          - npm run chaos -- --deployments sentinels
          - npm run order
          - npm run demotion
          - npm run combinations
          - npm run verdicts
          - npm run recovery
          - npm run soak -- --minutes 10
          - npm run leaks
          - npm run panics
          - npm run fuzz -- --executions 2000000
          - npm run deep-checks -- loom
          - npm run deep-checks -- asan
          - npm run deep-checks -- binding
          - npm run deep-checks -- valgrind
        # The Compose file runs this version.
        server: [redis-8.8]
        include:
          - { check: npm run chaos -- --deployments sentinels, server: valkey-9.1 }
          - { check: npm run order, server: valkey-9.1 }
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends valgrind
      - name: Use ${{ matrix.server }}
        env:
          SERVER: ${{ matrix.server }}
        run: |
          found=$(node scripts/servers/redis-binary.js "$SERVER")
          echo "REDIS_SERVER_BIN=${found#* }" >> "$GITHUB_ENV"
      - env:
          CHECK: ${{ matrix.check }}
        run: $CHECK

  # These checks need the container of test.yml: the faults of a managed Redis need root and network namespaces, and
  # only Debian can build with Debian's compiler.
  debian-root:
    name: ${{ matrix.check }} (${{ matrix.server }})
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        check:
          - npm run chaos -- --deployments managed
          - npm run build:all -- --only linux-x64-musl --rust debian
        server: [redis-8.8]
        include:
          - { check: npm run chaos -- --deployments managed, server: valkey-9.1 }
    runs-on: ubuntu-24.04
    container:
      image: rust:1.100-bookworm
      options: --privileged --init
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: |
          git config --system --add safe.directory "$PWD"
          .ci/prepare
      - env:
          CHECK: ${{ matrix.check }}
          SERVER: ${{ matrix.server }}
        run: |
          found=$(node scripts/servers/redis-binary.js "$SERVER")
          export REDIS_SERVER_BIN="${found#* }"
          $CHECK

  changes:
    name: each step of ${{ matrix.command }} fails in turn
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        command: [failover, doctor, passwords, migration]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - name: Use redis-8.8
        env:
          SERVER: redis-8.8
        run: |
          found=$(node scripts/servers/redis-binary.js "$SERVER")
          echo "REDIS_SERVER_BIN=${found#* }" >> "$GITHUB_ENV"
      - env:
          COMMAND: ${{ matrix.command }}
        run: node __test__/changes/sweep.js --only "$COMMAND"

  simulation:
    name: the simulated failovers and outages
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # These seeds have passed before, so a failure means that the code has changed.
      - env:
          SEED: 7000000..7005000
        run: cargo test --release --no-default-features --lib tests::failover -- --nocapture

  supply-chain:
    name: advisories, licences, sources
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 24
      - run: npm audit --omit=dev
      - run: |
          cargo install cargo-deny --version 0.20.2 --locked
          cargo deny check
