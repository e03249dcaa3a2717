# Checks every pull request and every push to main.
name: ci

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

# A new push to a pull request cancels the run for its previous commit.
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  CARGO_TERM_COLOR: always

jobs:
  # The gate and the other parts, on Debian and as root, because `.ci/run` installs what they need.
  linux:
    strategy:
      fail-fast: false
      matrix:
        part: [gate, laws, lab, servers, web, targets]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # Each release of Rust adds lints. A fixed version keeps them from failing an unrelated pull request.
      image: rust:1.100-bookworm
      # The network tests create namespaces, and the tests that kill processes need an init to reap them.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/prepare
      - uses: Swatinem/rust-cache@v2
        with:
          key: ${{ matrix.part }}
      - run: .ci/run ${{ matrix.part }}

  # Runs the commands of the README on the other systems.
  other-systems:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - run: rustup update stable --no-self-update
      - uses: Swatinem/rust-cache@v2
      - run: cargo run --locked -- run favorite-color
      # The stored output has commands for a POSIX shell, and `PROMPT` would make laggard quote for cmd.
      - run: env -u PROMPT cargo test --locked --workspace --no-fail-fast
        shell: bash

  # Checks advisories, licences, bans and sources, as deny.toml configures them.
  deny:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          command: check
