#!/usr/bin/env bash
# tools/man_page.sh PROGRAM FILE: writes the man page from the program's own --help, so the two cannot differ.
set -euo pipefail
program=$1

literal() {
  echo .nf
  sed 's/\\/\\e/g; s/-/\\-/g; s/^/\\\&/'
  echo .fi
}

{
  echo ".TH PARLEY 1 \"\" \"Parley $("$program" --version)\""
  printf '%s\n' '.SH NAME' 'parley \- explore, simulate, attack, deploy and verify distributed protocols'
  echo '.SH DESCRIPTION'
  "$program" --help | literal
  echo '.SH VERBS'
  for verb in $("$program" --help | sed -n '/^Subcommands:/I,$s/^  \([a-z]\+\) .*/\1/p'); do
    echo ".SS $verb"
    "$program" "$verb" --help-all | literal
  done
  printf '%s\n' '.SH ENVIRONMENT' \
    .TP PARLEY_CACHE 'The folder for compiled protocols (default: parley in XDG_CACHE_HOME or ~/.cache).' \
    .TP PARLEY_CXX 'The compiler for \-\-source (default: the one that built Parley).' \
    '.SH EXIT STATUS' \
    .TP 0 'Every property holds.' .TP 1 'A property is violated.' \
    .TP 2 'The input is unusable.' .TP 3 'The result is undecided.'
} >"$2"
