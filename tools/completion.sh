# Bash completion for parley. Verbs, and the options for a kind of file, come from --help. All else is a file name.
# shellcheck shell=bash

_parley() {
  local current=${COMP_WORDS[COMP_CWORD]} file=() words=
  if ((COMP_CWORD == 1)); then
    words=$("$1" --help 2>/dev/null | sed -n '/^Subcommands:/I,$s/^  \([a-z]\+\) .*/\1/p')
  elif [[ $current == -* ]]; then
    [[ ! -e ${COMP_WORDS[2]} ]] || file=("${COMP_WORDS[2]}")
    words=$("$1" "${COMP_WORDS[1]}" "${file[@]}" --help 2>/dev/null | grep -oE -- '--[a-z-]+' | sort -u)
  fi
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
}
complete -o default -F _parley parley
