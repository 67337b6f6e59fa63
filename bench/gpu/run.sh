#!/usr/bin/env bash
# Checks the CUDA kernels against the CPU on fresh random inputs, and times them on this machine's device:
#   bench/gpu/run.sh [SEED]          builds first: needs nvcc (on the PATH, in CUDA_HOME, or in /usr/local/cuda)
#   bench/gpu/run.sh --pack FOLDER   builds, and copies the program with the libraries it needs into FOLDER, for a
#                                    machine that has a device but no compiler; there: FOLDER/run.sh [SEED]
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

measure() {  # FOLDER-OF-THE-PROGRAM [ARGUMENTS]
  nvidia-smi --query-gpu=name,driver_version,clocks.max.sm --format=csv,noheader 2>/dev/null || true
  LD_LIBRARY_PATH="$1${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}" "$1/gpu_device_bench" "${@:2}"
}

if [[ -x $here/gpu_device_bench ]]; then
  measure "$here" "$@"
  exit
fi

cd "$here/../.."
tools/tla_grammar.sh build/tla-grammar
[[ -f build-gpu/build.ninja ]] || cmake --preset release -B build-gpu -DPARLEY_TESTS=OFF >/dev/null
cmake --build build-gpu --target help | grep -q '^parley_cuda:' || {
  echo "bench/gpu/run.sh: no nvcc that works (CUDA_HOME says where it is)" >&2
  exit 2
}
cmake --build build-gpu --target gpu_device_bench parley_cuda
if [[ ${1:-} == --pack ]]; then
  folder=${2:?expected a folder}
  mkdir -p "$folder"
  # All but what belongs to the system's loader.
  ldd build-gpu/gpu_device_bench build-gpu/libparley_cuda.so | awk '$2 == "=>" && $3 ~ /^\// {print $3}' | sort -u |
    grep -vE '/(libc|libm|libdl|librt|libpthread)\.so' | xargs -r cp -Lt "$folder"
  cp build-gpu/gpu_device_bench build-gpu/libparley_cuda.so bench/gpu/run.sh "$folder"
  echo "$folder/run.sh, on a machine with a device"
else
  measure build-gpu "$@"
fi
