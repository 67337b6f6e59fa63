name: Prepare
description: Restores the compiler cache, and lets git use the checkout inside a container.
runs:
  using: composite
  steps:
    - shell: bash
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - uses: actions/cache/restore@v4
      with:
        path: ${{ env.CCACHE_DIR }}
        key: ccache-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ccache-
