# A push to main publishes the web page and the book. A tag publishes the downloads.
# Before the first run, open Settings > Pages in the repository and choose the source "GitHub Actions".
name: publish

on:
  push:
    branches: [main]
    tags: ["v*"]

permissions:
  contents: read

jobs:
  page:
    if: github.ref_type == 'branch'
    runs-on: ubuntu-latest
    concurrency: pages
    permissions: {contents: read, pages: write, id-token: write}
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
      - run: rustup update stable --no-self-update
      - uses: actions/setup-node@v7
        with: {node-version: 26}
      - run: cargo xtask package web
      - name: Build the book beside the web page
        run: |
          cargo install mdbook --version 0.5.2 --locked
          mdbook build --dest-dir "$PWD/target/packages/web/book"
      - uses: actions/upload-pages-artifact@v5
        with: {path: target/packages/web}
      - id: deploy
        uses: actions/deploy-pages@v5

  # The links that the program prints point to the published page, if there is one.
  address:
    if: github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    permissions: {pages: read}
    outputs:
      page: ${{ steps.find.outputs.page }}
    steps:
      - id: find
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if page=$(gh api "repos/$GITHUB_REPOSITORY/pages" --jq .html_url); then echo "page=$page" >>"$GITHUB_OUTPUT"; fi

  # These archives are built on Debian, with the same compilers as in `.ci/platforms`.
  linux-and-windows:
    needs: address
    strategy:
      matrix:
        include:
          - {target: x86_64-unknown-linux-musl, tools: musl-tools}
          - {target: aarch64-unknown-linux-musl, tools: musl gcc-aarch64-linux-gnu libc6-dev-arm64-cross}
          - {target: x86_64-pc-windows-gnu, tools: gcc-mingw-w64-x86-64-win32 zip}
    runs-on: ubuntu-24.04
    container: rust:1.100-bookworm
    env:
      LAGGARD_PAGE: ${{ needs.address.outputs.page }}
    steps:
      - uses: actions/checkout@v7
      - run: apt-get update && apt-get install --yes --no-install-recommends ${{ matrix.tools }}
      - run: cargo xtask package archive --target ${{ matrix.target }}
      - uses: actions/upload-artifact@v7
        with:
          name: download-${{ matrix.target }}
          path: target/packages/laggard-*
          if-no-files-found: error

  macos:
    needs: address
    strategy:
      matrix:
        target: [aarch64-apple-darwin, x86_64-apple-darwin]
    runs-on: macos-latest
    env:
      LAGGARD_PAGE: ${{ needs.address.outputs.page }}
    steps:
      - uses: actions/checkout@v7
      - run: rustup update stable --no-self-update
      - run: cargo xtask package archive --target ${{ matrix.target }}
      - uses: actions/upload-artifact@v7
        with:
          name: download-${{ matrix.target }}
          path: target/packages/laggard-*
          if-no-files-found: error

  packages:
    needs: address
    runs-on: ubuntu-24.04
    # The Debian package and the wheel need a C library that is at least as new as this system's.
    container: ubuntu:22.04
    env:
      LAGGARD_PAGE: ${{ needs.address.outputs.page }}
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends build-essential ca-certificates curl git python3-pip
      - uses: actions/checkout@v7
      - uses: dtolnay/rust-toolchain@stable
      - uses: actions/setup-node@v7
        with: {node-version: 26}
      - run: for package in deb wheel web; do cargo xtask package "$package"; done
      - name: Gather the files in one folder
        working-directory: target/packages
        run: |
          mkdir downloads
          cp ./*.deb* ./*.whl* web/laggard.html* web/*-LICENSES.* downloads
      - uses: actions/upload-artifact@v7
        with:
          name: download-packages
          path: target/packages/downloads

  release:
    needs: [linux-and-windows, macos, packages]
    runs-on: ubuntu-24.04
    permissions: {contents: write}
    steps:
      - uses: actions/download-artifact@v8
        with: {pattern: download-*, merge-multiple: true}
      - run: sha256sum --check ./*.sha256
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes ./*
        env:
          GH_TOKEN: ${{ github.token }}
