#!/usr/bin/env bash
# Unpacks ARCHIVE, and runs a campaign with ARGUMENTS whose results go to the folder FINDINGS.
set -euo pipefail
home=$(mktemp -d)
if [[ $ARCHIVE == *://* ]]; then curl -fsSL -- "$ARCHIVE"; else cat -- "$ARCHIVE"; fi |
  tar -xz --strip-components=1 -C "$home"
xargs printf '%s\0' <<<"${ARGUMENTS//$'\\\n'/ }" >"$home/words" || exit 2
mapfile -d '' words <"$home/words"
mkdir -p "$FINDINGS"
exec "$home/bin/parley" attack --out "$FINDINGS" --junit "$FINDINGS/junit.xml" "${words[@]}"
