name: Prepare
description: Installs the compiler, restores its cache, and lets git use the checkout inside a container.
runs:
  using: composite
  steps:
    - shell: bash
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - uses: mamba-org/setup-micromamba@v2
    - shell: bash
      run: tools/container_toolchain.sh
    - uses: actions/cache/restore@v4
      with:
        path: ${{ env.CCACHE_DIR }}
        key: ccache-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ccache-
