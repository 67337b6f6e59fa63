#!/usr/bin/env bash
# Runs clang-format, clang-tidy, shellcheck, ruff, mypy, gofmt, go vet, rustfmt and clippy:
#   tools/lint.sh           on the files that changed since the last release
#   tools/lint.sh --all     on all files, as for a release
#   tools/lint.sh FILE...   on these
# The first two leave out tests/stored/data, and the files of release 0.1.0, moved or not
# (tools/first_release_files.txt).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
first_release=1c24d48
last_release=cfa295cd

if (($# == 0)) || [[ $1 == --all ]]; then
  since=$last_release
  # New rules apply to unchanged files too.
  (($# == 0)) && git diff --quiet "$since" -- .clang-format .clang-tidy ruff.toml rustfmt.toml || since=$first_release
  changed=$(git diff --name-only --no-renames --diff-filter=d "$since")
  old=$(git ls-tree -r --name-only "$first_release" | cat - tools/first_release_files.txt)
  mapfile -t files < <(grep -vxF -f <(echo "$old") <<<"$changed" | grep -v '^tests/stored/data/')
  set -- "${files[@]}"
fi
mapfile -t code < <(printf '%s\n' "$@" | grep -E '\.[ch]pp$')
mapfile -t scripts < <(printf '%s\n' "$@" | grep -E '\.sh$')
((${#scripts[@]} == 0)) || shellcheck --external-sources "${scripts[@]}"
mapfile -t python < <(printf '%s\n' "$@" | grep -E '\.py$')
((${#python[@]} == 0)) || ruff check --no-cache "${python[@]}"
mapfile -t typed < <(printf '%s\n' "$@" | grep -E '\.py$' | grep -v '^tests/')
# mypy refuses two scripts of one name, so each line here is one run of it.
printf '%s\n' "${typed[@]}" |
  awk -F / 'NF { at = $1 == "python" ? 0 : seen[$NF]++; runs[at] = runs[at] " " $0 }
            END { for (at in runs) print runs[at] }' |
  MYPYPATH=python xargs -r -L 1 mypy --strict --cache-dir=/dev/null
units=$(mktemp -d)
trap 'rm -rf "$units"' EXIT
mapfile -t go < <(printf '%s\n' "$@" | grep -E '\.go$')
if ((${#go[@]} > 0)); then
  if gofmt -d "${go[@]}" | grep .; then exit 1; fi
  (cd examples/go/starter && go vet . parley/...)
fi
mapfile -t rust < <(printf '%s\n' "$@" | grep -E '\.rs$')
if ((${#rust[@]} > 0)); then # with the distribution's release, since each has other lints
  PATH=/usr/bin:$PATH rustfmt --edition 2021 --check "${rust[@]}"
  cp -r --parents kits/rust/{Cargo.toml,src} examples/rust/starter/*.{toml,rs} "$units"
  for crate in kits/rust examples/rust/starter; do
    (cd "$units/$crate" && PATH=/usr/bin:$PATH cargo-clippy clippy --quiet --offline --all-targets -- -D warnings)
  done
fi
((${#code[@]} > 0)) || { echo "lint: $# files pass" && exit; }
clang-format --dry-run --Werror "${code[@]}"

# Release 22 does not match its checks against system headers, which makes it about twice as fast as 14.
# Most of clang-tidy's time still goes into parsing those, so the files of a top-level folder are checked as one unit;
# files that define a global entry point stay alone. The path-sensitive clang-analyzer checks skip included files, so
# they do not apply here.
for file in "${code[@]}"; do
  [[ $file != tests/compile_fail/* ]] || continue # clang-tidy needs code that compiles
  unit=${file%%/*}
  [[ $unit != tests ]] || unit=$(cut -d / -f 1,2 <<<"$file")
  entry='^int main\(|^extern "C" void __assert_fail|LLVMFuzzerTestOneInput|^const .* parley_refinement ='
  if grep -qE "$entry" "$file" || [[ $file == tests/fuzz/* ]]; then unit=$file; fi
  if [[ $file == tests/*_test.cpp ]]; then # a copy whose names are isolated, as in the build
    cmake -DOUTPUT="$units/$file" -DSOURCES="$file" -P cmake/JoinTests.cmake
    sed -i 1,2d "$units/$file"
  fi
  echo "#include \"$file\"  // NOLINT(bugprone-suspicious-include)" >>"$units/${unit//\//_}.cpp"
done
filter="(^|/)($(IFS='|' && echo "${code[*]}"))\$"
lines="[$(printf '{"name":"%s"},' "${code[@]}")]"
mkdir "$units/generated"
for schema in tests/parley/all_fields.proto tests/targets/compiled/wire/wire.proto; do
  protoc -I "$(dirname "$schema")" --cpp_out="$units/generated" "$schema"
done
flags=(-std=c++23 -isystem "$units/generated" -isystem build/unpacked/usr/include -w -fno-caret-diagnostics
  -I. -Iexamples/starter -DPARLEY_VERSION='"0"' -DPARLEY_PROGRAM='"parley"')
[[ $(uname -m) != x86_64 ]] || flags+=(-mavx2) # for the vector kernels
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1 # saves clang-tidy a fifth of its time
printf '#include <%s>\n' cmake/precompiled.hpp fmt/format.h nlohmann/json.hpp >"$units/libraries.hpp"
clang++-22 "${flags[@]}" -fpch-instantiate-templates -x c++-header "$units/libraries.hpp" -o "$units/libraries.pch"
printf '%s\n' "${code[@]}" >"$units/files"
rules=$(clang-tidy-22 --version && cat .clang-tidy tools/lint.sh cmake/precompiled.hpp)
mkdir -p build/lint_cache

# A unit that has passed is checked again only if the rules, any text that it includes, or the checked files among
# those have changed.
check_unit() {
  local text=$1.text passed
  if clang++-22 "${flags[@]}" -E -frewrite-includes "$1" -o "$text" 2>/dev/null; then
    grep '^# [0-9]' "$text" | grep -oFf "$units/files" >"$text.checked" || true
    passed=$(sed "s|$units||g" - "$text" "$text.checked" <<<"$rules" | sha256sum)
    passed=build/lint_cache/${passed%% *}
  fi
  rm -f "$text"
  [[ ! -e ${passed:-} ]] || return 0
  clang-tidy-22 --quiet --config-file=.clang-tidy --warnings-as-errors='*' --header-filter="$filter" \
    --line-filter="$lines" "$1" -- "${flags[@]}" -include-pch "$units/libraries.pch" || return 1
  [[ -z ${passed:-} ]] || : >"$passed"
}
{ declare -p flags filter lines rules units && declare -f check_unit; } >"$units/check.sh"
echo 'check_unit "$@"' >>"$units/check.sh"
find "$units" -maxdepth 1 -name '*.cpp' -print0 | xargs -0 -n 1 -P "${JOBS:-$(nproc)}" bash "$units/check.sh"
echo "lint: ${#code[@]} C++ files and ${#scripts[@]} scripts pass"
