#!/usr/bin/env bash
# tools/check_packages.sh FOLDER: runs lintian on the two Debian packages there, then unpacks and uses them.
set -euo pipefail
trap 'echo "check_packages: failed: $BASH_COMMAND" >&2' ERR
packages=$(realpath "$1")
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
cd "$root"

lintian --allow-root --fail-on error "$packages"/parley_*.deb "$packages"/parley-studies_*.deb

study=(usr/bin/parley simulate usr/share/parley/examples/papers/m-verkle.json --quiet)
dpkg-deb --extract "$packages"/parley_*.deb .
usr/bin/parley tour usr/share/parley/examples/bracha.json --quiet
usr/bin/parley simulate usr/share/parley/examples/raft.json --runs 2 --quiet
"${study[@]}" 2>refusal || true
grep -q parley-studies refusal
dpkg-deb --extract "$packages"/parley-studies_*.deb .
"${study[@]}"
