#!/usr/bin/env bash
# Runs the embedded example and a protocol with a .proto file, with the system's Boost and Protobuf and with others:
#   tools/check_libraries.sh PREFIX
# PREFIX has those others, as a conda environment with libboost-headers and libprotobuf does. Needs build/parley.
set -euo pipefail
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
prefix=$(realpath "$1")
parley=$root/build/parley
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

run_embedded() {
  python3 "$root/tests/examples/embedded_test.py" "$parley" "$1"
}

# The protocol holds, and its planted flaw is found.
run_protobuf() {
  local wire=$root/tests/targets/compiled/wire status=0
  "$parley" up "$wire" --set deploy/seconds=1 --quiet
  "$parley" attack "$wire" --budget 3000 --set parameters/trusts_round=true --quiet || status=$?
  ((status == 1))
}

ninja -C "$root/build" embedded
run_embedded "$root/build/embedded"
run_protobuf
echo "libraries: the system's pass, with $(protoc --version)"

# Only Boost comes from the prefix.
mkdir boost
ln -s "$prefix/include/boost" boost/
if c++ -std=c++23 -isystem boost -I"$root" "$root/examples/embedded/main.cpp" -L"$root/build" -lparley_runtime \
  2>said || ! grep -q ParleyWasBuiltWithAnotherBoostThan said; then
  cmp -s {"$prefix",/usr}/include/boost/version.hpp ||
    { echo "libraries: a mix of two Boosts was not refused" && exit 1; }
fi
cmake -S "$root" -B build -G Ninja -DCMAKE_CXX_FLAGS="-isystem $folder/boost" \
  -DPARLEY_CUDA=OFF -DPARLEY_BENCH=OFF >/dev/null
ninja -C build embedded
run_embedded "$folder/build/embedded"

# Only Protobuf, and the Abseil that it needs.
mkdir -p protobuf/{bin,include,lib/pkgconfig}
ln -s "$prefix/bin/protoc" protobuf/bin/
ln -s "$prefix"/include/{absl,google,utf8_*} protobuf/include/
ln -s "$prefix"/lib/lib{absl,protobuf,utf8}* protobuf/lib/
for file in "$prefix"/lib/pkgconfig/{absl*,protobuf,utf8_range}.pc; do
  sed "s|$prefix|$folder/protobuf|" "$file" >"protobuf/lib/pkgconfig/${file##*/}"
done
PATH=$folder/protobuf/bin:$PATH run_protobuf
echo "libraries: $(grep 'define BOOST_LIB_VERSION' boost/boost/version.hpp | cut -d ' ' -f 2-) and" \
  "$("$prefix/bin/protoc" --version) pass"
