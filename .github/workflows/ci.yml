# Runs .ci/run, publishes the site from main, and attaches the archive, the wheel and the Debian packages to the release
# of a tag such as v0.3.0.
# This workflow passes actionlint but has not yet run on GitHub.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

env:
  CCACHE_DIR: /var/cache/ccache
  CCACHE_MAXSIZE: 2G
  CCACHE_COMPILERCHECK: "%compiler% --version" # each job installs the compiler anew

jobs:
  lint:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 45
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git pipx
      - run: PIPX_BIN_DIR=/usr/local/bin pipx install ruff
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # tools/lint.sh compares with earlier releases
      - uses: ./.github/actions/prepare
      - run: .ci/run lint

  test:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # The tracer needs ptrace and a fixed address layout. Servers and hosts need namespaces and an unmasked /proc.
      options: --init --shm-size=1g --privileged --sysctl net.ipv6.conf.lo.disable_ipv6=0
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git procps
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: .ci/run tests
      - uses: actions/cache/save@v4
        if: ${{ !cancelled() }} # a failed test leaves good objects
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: test-times
          path: /var/cache/parley-ci/checkout/build/test_times.txt

  artifacts:
    if: github.event_name == 'push'
    needs: [lint, test]
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged # for the minimal systems in which the archive is tried
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - run: tools/release.sh packages archive minimal site benchmarks clang
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: |
            build/parley*.deb
            build/parley-*.tar.gz
            build/parley_protocols-*.whl
          if-no-files-found: error
      - uses: actions/upload-pages-artifact@v3
        with:
          path: build/site

  site:
    if: github.event_name == 'push' && github.ref == 'refs/heads/main'
    needs: artifacts
    runs-on: ubuntu-24.04
    concurrency: pages
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v4

  release:
    if: github.ref_type == 'tag'
    needs: artifacts
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - name: Publish the packages, which must have the tag's version
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk '/^## / { section++ } section == 1' CHANGELOG.md >notes.md
          gh release create "$GITHUB_REF_NAME" --notes-file notes.md parley*"${GITHUB_REF_NAME#v}"*.{deb,tar.gz,whl}
