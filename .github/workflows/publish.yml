# A push to main publishes the web page and the book. A tag publishes the packages.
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
      - uses: actions/checkout@v4
      - run: cargo xtask package web
      - name: Build the book beside the web page
        run: |
          cargo install mdbook --version 0.5.2 --locked
          mdbook build --dest-dir "$PWD/target/packages/web/book"
      - uses: actions/upload-pages-artifact@v3
        with: {path: target/packages/web}
      - id: deploy
        uses: actions/deploy-pages@v4

  packages:
    if: github.ref_type == 'tag'
    runs-on: ubuntu-22.04
    permissions: {contents: write, pages: read}
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v4
      - name: Make the links that the program prints point to the published page, if there is one
        run: |
          if page=$(gh api "repos/$GITHUB_REPOSITORY/pages" --jq .html_url); then echo "LAGGARD_PAGE=$page" >>"$GITHUB_ENV"; fi
      - run: for package in deb wheel web; do cargo xtask package "$package"; done
      - run: gh release create "$GITHUB_REF_NAME" --generate-notes target/packages/*.deb target/packages/*.whl target/packages/web/laggard.html
