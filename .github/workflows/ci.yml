name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions: {}

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

# Together, the jobs run all of .ci/run.
jobs:
  lint:
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml
    with:
      node: 26
      part: lint

  rust:
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml
    with:
      node: 26
      part: rust

  client:
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        node: [24, 26]
        server: [redis-7.0]
        include:
          - { node: 24, server: redis-8.8 }
          - { node: 24, server: valkey-9.1 }
    uses: ./.github/workflows/test.yml
    with:
      node: ${{ matrix.node }}
      part: client
      server: ${{ matrix.server }}

  cli:
    permissions:
      contents: read
    uses: ./.github/workflows/test.yml
    with:
      # The oldest version. The nightly workflow runs these tests on 26.
      node: 24
      part: cli
