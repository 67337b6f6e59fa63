#!/usr/bin/env bash
# What a release needs beyond .ci/run. Without arguments it takes every step, which lasts hours on a small machine.
#   tools/release.sh [STEP...]
#     tests        runs all tests with their whole samples
#     lint         lints all files that are new since release 0.1
#     packages     builds the Debian packages in build/, lints them and uses them
#     archive      builds the relocatable archive and the wheel in build/
#     minimal      uses those two in minimal Debian 12 and 13 systems; needs root
#     fetched      builds the starter in a project that gets this commit through CMake's FetchContent, and uses it
#     site         builds the manual in build/site, with a counterexample for each entry of the gallery
#     benchmarks   compiles bench/
#     clang        runs two protocols that Clang has compiled
#     libraries    runs the embedded example and a .proto protocol with Debian's Boost and Protobuf, and the newest
#     newest       runs the quick tests with conda-forge's newest GCC and libraries; needs micromamba or conda
#     sanitizers   runs the tests under the address, undefined-behaviour and thread sanitizers
#     fuzz         runs each fuzz target under libFuzzer
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=tools/setup.sh
source tools/setup.sh

# The tests build the CUDA backend, which contains NVIDIA's runtime and so has other terms.
build_for_shipping() {
  parley_build parley_dist
  rm -f build/libparley_cuda.so
}

step_tests() {
  parley_install "${parley_optional[@]}"
  parley_configure # again, to find those packages
  PARLEY_TEST_WHOLE=1 ./test --all
  tools/check_skips.py build/Testing/Temporary/LastTest.log tests/expected_skips.txt
}

step_packages() {
  parley_install lintian
  build_for_shipping
  rm -f build/parley*.deb
  cpack --config build/CPackConfig.cmake
  tools/check_packages.sh build
}

step_archive() {
  parley_install patchelf python3-wheel
  build_for_shipping
  rm -f build/parley-*.tar.gz build/parley_protocols-*.whl
  /usr/bin/python3 tools/archive.py build
}

step_minimal() {
  parley_install mmdebstrap
  tools/check_archive.sh build bookworm
  tools/check_archive.sh build trixie
}

step_fetched() {
  tools/check_fetch_content.sh build/fetched
}

step_site() {
  parley_install mkdocs mkdocs-material
  parley_build parley
  PARLEY_CACHE=$PWD/build/cache tools/site/build.py
}

step_benchmarks() {
  parley_build benchmarks_unoptimized
}

step_clang() {
  parley_install clang-22
  parley_build parley
  tools/check_clang.sh
}

step_libraries() {
  local conda
  conda=$(parley_conda) || parley_fail "the step libraries needs micromamba, mamba or conda on the path"
  rm -rf build-newest/libraries # so that the newest releases are chosen again
  "$conda" create -q -y -p "$PWD/build-newest/libraries" -c conda-forge libboost-headers libprotobuf
  parley_build parley
  tools/check_libraries.sh build-newest/libraries
}

step_newest() (
  rm -rf build-newest/environment # so that the newest releases are chosen again
  parley_use_environment build-newest/environment
  parley_install_grammar
  cmake -B build-newest -G Ninja "${parley_environment[@]}" -DPARLEY_CUDA=OFF
  mapfile -t targets < <(parley_test_targets build-newest -L '^quick$')
  ninja -C build-newest -j "$(parley_jobs)" "${targets[@]}"
  ctest --test-dir build-newest -L '^quick$' --output-on-failure --parallel "$(nproc)"
)

step_lint() {
  parley_install_linters
  tools/lint.sh --all
}

step_sanitizers() {
  parley_install "${parley_optional[@]}" cargo
  parley_install_quint
  parley_unpack_etcd
  # If this run stops in its first half, its resumption must not take the second half from an older run.
  [[ ${RESUME:-0} != 0 ]] || rm -rf build-tsan/reports
  mkdir -p build-asan
  ln -sf ../build/quint ../build/etcd build-asan/
  tools/sanitize.sh asan
  tools/sanitize.sh tsan
}

step_fuzz() {
  parley_install clang-22 libclang-rt-22-dev
  PATH=/usr/lib/llvm-22/bin:$PATH tools/sanitize.sh fuzz
}

(($# > 0)) || set -- tests lint packages archive minimal fetched site benchmarks clang libraries newest sanitizers fuzz
for name in "$@"; do
  declare -F "step_$name" >/dev/null || parley_fail "$(echo "no step $name" && sed -n '3,16s/^# //p' tools/release.sh)"
done
parley_install
parley_configure -DPARLEY_WERROR=ON
for name in "$@"; do
  printf 'release: [%3d min] %s\n' $((SECONDS / 60)) "$name"
  "step_$name"
done
