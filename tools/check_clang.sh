#!/usr/bin/env bash
# Compiles the starter and Tendermint with Clang, and runs them:
#   tools/check_clang.sh [PROGRAM]
# Both experiments set parameters, which needs the names of fields from the compiler.
set -euo pipefail
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
parley=$(realpath "${1:-$root/build/parley}")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
export PARLEY_CXX=${PARLEY_CXX:-clang++-22} PARLEY_CACHE=$folder/cache

"$parley" new demo
"$parley" explore demo/experiment.json --source demo --partial-order
"$parley" test demo --source demo
cp -r "$root/protocols/consensus/tendermint" .
"$parley" simulate "$root/examples/tendermint.json" --source tendermint --runs 3
echo "clang: the starter and Tendermint run when $PARLEY_CXX compiles them"
