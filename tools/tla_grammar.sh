#!/usr/bin/env bash
# tla_grammar.sh FOLDER: compiles the TLA+ project's tree-sitter grammar into FOLDER/grammar.o, unless that is done.
# The distributions do not package it, so it comes from its makers' npm package.
set -euo pipefail
version=1.5.0
checksum=79415cabfb57e32fef318fbb0919ceaf3771cfb5eb033d13639d581c0ae74db2
archive=tlaplus-tree-sitter-tlaplus-$version.tgz

mkdir -p "$1"
cd "$1"
[[ ! -f grammar.o || ! -f $archive ]] || exit 0
[[ -f $archive ]] ||
  npm pack --silent --ignore-scripts --fetch-retries 1 "@tlaplus/tree-sitter-tlaplus@$version" >/dev/null
sha256sum --check --quiet <<<"$checksum  $archive" || {
  rm -f "$archive"
  exit 1
}
tar -xf "$archive" --strip-components 1 package/src package/LICENSE
"${CC:-gcc}" -O1 -DNDEBUG -fPIC -w -r -I src src/parser.c src/scanner.c -o unfinished.o
mv unfinished.o grammar.o
rm -r src
