name: prepare
description: Prepares a checkout in Rust's Debian container for `.ci/run`.

runs:
  using: composite
  steps:
    # The checkout belongs to another user than the container's, so Git would refuse to read it.
    - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    # `actions/setup-python` has no builds for Debian. `.ci/install` uses micromamba too.
    - id: python
      uses: mamba-org/setup-micromamba@v3
      with:
        environment-name: python
        create-args: python=3.15 pip
        init-shell: none
        generate-run-shell: false
    # The environment's other programs, such as `openssl`, must not hide Debian's.
    - run: ln --symbolic "$ENVIRONMENT/bin/python3" /usr/local/bin/python3
      shell: bash
      env:
        ENVIRONMENT: ${{ steps.python.outputs.environment-path }}
