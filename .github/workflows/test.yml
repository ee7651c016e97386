# Runs .ci/run, or a part of it. The migration tests need root and network namespaces, and the monitoring tests need Debian's packages.
name: test

on:
  workflow_call:
    inputs:
      node:
        description: The major version of Node.js
        type: number
        required: true
      part:
        description: A value for `npm test -- --only`. Without it, everything runs, and nothing is cached.
        type: string
        default: ""
      server:
        description: A server of scripts/servers/conda-forge.js
        type: string
        default: redis-7.0
      newest:
        description: Use the newest release of that major version, even if the runner has an older one
        type: boolean
        default: false
      musl:
        description: Run only `npm test -- --musl`. Do not combine it with a part.
        type: boolean
        default: false
      repetitions:
        description: Also run the repetitions that CONTRIBUTING.md describes
        type: boolean
        default: false

permissions: {}

jobs:
  test:
    permissions:
      contents: read
    runs-on: ubuntu-24.04
    container:
      image: rust:1.100-bookworm
      options: --privileged --init
    timeout-minutes: 75
    env:
      # Incremental builds would only make the cache larger.
      CARGO_INCREMENTAL: 0
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests update the deployments of earlier commits.
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: ${{ inputs.node }}
          check-latest: ${{ inputs.newest }}
      - run: |
          git config --system --add safe.directory "$PWD"
          rustup component add clippy rustfmt
          .ci/prepare
      - if: inputs.musl
        run: rustup target add x86_64-unknown-linux-musl
      # After .ci/prepare, which installs zstd: a cache is found only with the compression that it was saved with.
      - if: inputs.part != ''
        uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          # scripts/build/index.js keeps the addon only if a hash of its sources matches.
          path: |
            /usr/local/cargo/registry
            ~/.cache/jambonz-redis-native
            ~/.npm
            target
            redis-native.*.node
          key: ${{ inputs.part }}-${{ hashFiles('.github/workflows/test.yml', 'Cargo.lock') }}-${{ hashFiles('src/**', 'Cargo.toml', 'package-lock.json', 'scripts/**') }}
          restore-keys: ${{ inputs.part }}-${{ hashFiles('.github/workflows/test.yml', 'Cargo.lock') }}-
      - env:
          MUSL: ${{ inputs.musl }}
          NODE_MAJOR: ${{ inputs.node }}
          PART: ${{ inputs.part }}
          REPETITIONS: ${{ inputs.repetitions && '1' || '' }}
          SERVER: ${{ inputs.server }}
        run: |
          found=$(node scripts/servers/redis-binary.js "$SERVER")
          export REDIS_SERVER_BIN="${found#* }"
          if [ "$MUSL" = true ]; then exec .ci/run --musl; fi
          .ci/run --also "$NODE_MAJOR" ${PART:+--only "$PART"}
