#!/usr/bin/env bash
# Sanitizers and fuzzers, for whoever changes handlers, codecs, readers, engines or the socket layer:
#   tools/sanitize.sh asan [TEST...]   address and undefined behaviour: every test, or those of the given programs
#   tools/sanitize.sh tsan [TEST...]   threads: socket layer, campaigns, simulator, explorer, verification
#   tools/sanitize.sh fuzz [SECONDS]   every fuzz target under libFuzzer, 20 seconds each by default (needs clang)
# In place of programs, options of ctest can select the tests, such as -R paxos.
# JOBS=2 bounds the compilers that run at once; the default is as for ./test.
# TEST_SECONDS bounds each test, 7200 by default. A test that takes longer fails.
# RESUME=1 goes on after a run that was stopped or has failed, with the tests that have not passed.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=tools/setup.sh
source tools/setup.sh
jobs=$(parley_jobs)
resume=${RESUME:-0}
[[ $resume == [01] ]] || parley_fail "RESUME: expected 0 or 1, found $resume"

# What threads share.
tsan_tests=(test_tcp test_explore test_campaign test_sim test_smt)

# Only findings inside of libz3 are passed over.
suppressions=$PWD/tools/sanitizers
export LSAN_OPTIONS=suppressions=$suppressions/leaks.txt TSAN_OPTIONS=suppressions=$suppressions/threads.txt

# sanitized PRESET FOLDER [TEST...]: builds and runs the tests of the given programs, or all tests.
sanitized() {
  local preset=$1 folder=$2 reports=$PWD/$2/reports limit=${TEST_SECONDS:-7200}
  local programs=() status=0 selection targets
  shift 2
  [[ $limit =~ ^[1-9][0-9]*$ ]] || parley_fail "TEST_SECONDS: expected a positive whole number, found $limit"
  [[ -f $folder/build.ninja ]] || cmake --preset "$preset" >/dev/null
  selection=("$@")
  if [[ $# -gt 0 && $1 != -* ]]; then
    programs=("$@") selection=(-L "^($(IFS='|' && echo "$*"))\$")
  fi
  ninja -C "$folder" build.ninja
  mapfile -t targets < <(parley_test_targets "$folder" "${selection[@]}")
  [[ ${#targets[@]} -gt 0 ]] || parley_fail "no test matches: $*"
  if [[ $resume == 1 ]]; then
    tools/sanitizers/resume.py "$reports"
  else
    rm -rf "$reports"
  fi
  ninja -C "$folder" -j "$jobs" "${programs[@]}" "${targets[@]}"
  mkdir -p "$reports"
  export PARLEY_TEST_LOGS=$reports
  ctest --test-dir "$folder" "${selection[@]}" --parallel "$(nproc)" --timeout "$limit" --no-label-summary |
    tee "$reports/ctest.log" || status=1 # its own --output-log appears only at the end
  tools/sanitizers/check_run.py "$reports"
  return "$status"
}

fuzzed() {
  local seconds=$1 source target corpus
  [[ -f build-fuzz/build.ninja ]] || cmake --preset fuzz >/dev/null
  for source in tests/fuzz/fuzz_*.cpp; do
    target=$(basename "$source" .cpp)
    corpus=build-fuzz/corpus/$target
    mkdir -p "$corpus"
    ninja -C build-fuzz -j "$jobs" "$target" parley_epoch
    "build-fuzz/$target" --write-seeds "$corpus"
    # This builds the modules that the seeds name, which is no hang.
    "build-fuzz/$target" "$corpus" -runs=0 -artifact_prefix=build-fuzz/ -verbosity=0
    "build-fuzz/$target" "$corpus" -max_total_time="$seconds" -max_len=16384 -rss_limit_mb=2048 -timeout=20 \
      -artifact_prefix=build-fuzz/ -verbosity=0
  done
}

verb=${1:-}
[[ $# -gt 0 ]] && shift
case $verb in
  asan) sanitized asan-ubsan build-asan "$@" ;;
  tsan) sanitized tsan build-tsan "${@:-${tsan_tests[@]}}" ;;
  fuzz) fuzzed "${1:-20}" ;;
  *)
    sed -n '2,9p' "${BASH_SOURCE[0]}" | cut -c3-
    exit 2
    ;;
esac
