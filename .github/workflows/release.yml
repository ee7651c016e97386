# Publishes what a tag `v<version>` names: docs/building.md.
name: release

on:
  push:
    tags: ["v*"]

permissions: {}

concurrency:
  group: release
  cancel-in-progress: false

jobs:
  check:
    name: the tag, the versions and the changelog agree
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: node scripts/check-release.js "$GITHUB_REF_NAME"

  test:
    needs: check
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml
    with:
      node: 24
      repetitions: true

  artifacts:
    needs: check
    permissions:
      contents: read
    uses: ./.github/workflows/artifacts.yml

  github:
    name: GitHub release with the file for vendor/, its hash, the SBOM and debug symbols
    needs: [test, artifacts]
    permissions:
      contents: write
    runs-on: ubuntu-24.04
    timeout-minutes: 20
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
          path: release
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: debug-*
          merge-multiple: true
          path: release
      # In an archive, so that the file for vendor/ is the only .tgz to choose from.
      - run: tar -cf release/npm-packages.tar packages
      - run: |
          cargo install cargo-cyclonedx --version 0.5.9 --locked
          cargo cyclonedx --format json --override-filename sbom-cargo.cdx
          mv sbom-cargo.cdx.json release/
      - run: cd release && sha256sum -- * > ../SHA256SUMS && mv ../SHA256SUMS .
      - env:
          GH_TOKEN: ${{ github.token }}
        run: |
          node scripts/check-release.js "$GITHUB_REF_NAME" --notes > notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "$GITHUB_REF_NAME" --notes-file notes.md release/*

  # The registry's part. The release above does not wait for it, and "Re-run failed jobs" repeats it alone.
  publish:
    needs: [test, artifacts]
    permissions:
      contents: read
      # npm takes this job's identity for a login, and signs where the packages were built.
      id-token: write
    environment: npm
    runs-on: ubuntu-24.04
    # It waits twice for the registry's scan, up to half an hour each time.
    timeout-minutes: 75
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
      - run: node scripts/release/publish.js packages

  published:
    name: the published version works on ${{ matrix.runner }}
    needs: publish
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - if: runner.os == 'macOS'
        run: brew install redis && redis-server --save '' --daemonize yes
      - if: runner.os == 'Linux'
        run: docker run --detach --rm --network host redis:7
      - run: node __test__/consumers/smoke.js --published "${GITHUB_REF_NAME#v}" --redis 127.0.0.1:6379
