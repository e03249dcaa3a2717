# Tries new seeds once a week: many for the walk and the engine's laws, and one for every other
# random test. A failure prints the keys or the command that repeat it.
name: new seed

on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container: rust:1.100-bookworm
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/prepare
      - uses: Swatinem/rust-cache@v2
      - run: .ci/run soak 60min
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports
          path: target/soak/reports

  laws:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: rust:1.100-bookworm
      # The network tests create namespaces, and the tests that kill processes need an init to reap them.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/prepare
      - uses: Swatinem/rust-cache@v2
      - run: LAWS_SEED=$(date +%Y%m%d) .ci/run laws
      # These packages have laws too, which need no server.
      - run: LAWS_SEED=$(date +%Y%m%d) RUNS=all cargo test --locked -p laggard-postgres -p laggard-real
