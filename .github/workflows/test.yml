# Runs .ci/run. The migration tests need root and network namespaces, and the monitoring tests need Debian's packages.
name: test

on:
  workflow_call:
    inputs:
      node:
        description: The major version of Node.js
        type: number
        required: true
      server:
        description: A server of scripts/servers/conda-forge.js
        type: string
        default: redis-7.0

permissions: {}

jobs:
  test:
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    container:
      image: rust:1.96-bookworm
      options: --privileged --init
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests update the deployments of earlier commits.
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: ${{ inputs.node }}
      - run: |
          git config --system --add safe.directory "$PWD"
          rustup component add clippy rustfmt
          .ci/prepare
      - env:
          NODE_MAJOR: ${{ inputs.node }}
          SERVER: ${{ inputs.server }}
        run: |
          found=$(node scripts/servers/redis-binary.js "$SERVER")
          REDIS_SERVER_BIN="${found#* }" .ci/run --also "$NODE_MAJOR"
