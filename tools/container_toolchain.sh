#!/usr/bin/env bash
# Makes conda-forge's GCC 16, CMake 4.4 and Node.js 26 the default tools of a Debian container, as root and with
# micromamba on the path. Unlike the compiler of environment.yml, this one uses Debian's libraries, as packages must.
# It changes the whole system, so on your own machine use ./run instead.
set -euo pipefail
gcc=/opt/parley/gcc
tools=/opt/parley/tools
target=$(uname -m)-conda-linux-gnu
subdir=$([[ $(uname -m) == x86_64 ]] && echo linux-64 || echo "linux-$(uname -m)")

# Two folders, because the compiler links from its own, and must not find the libraries that the others bring.
micromamba create --quiet --yes --prefix "$gcc" --channel conda-forge "gxx_impl_$subdir=16"
micromamba create --quiet --yes --prefix "$tools" --channel conda-forge 'cmake>=4.4' 'nodejs>=26'
micromamba clean --yes --all >/dev/null

for name in cc gcc c++ g++; do
  printf '#!/bin/sh\nexec %s --sysroot=/ "$@"\n' "$gcc/bin/$target-$name" >"/usr/local/bin/$name"
  chmod +x "/usr/local/bin/$name"
done
ln -sf "$tools"/bin/{cmake,cpack,ctest,node,npm} /usr/local/bin

# The loader gets only the runtimes and not the compiler's whole folder, so that Debian's zlib stays in use.
sed -i 's/%{!static:-rpath [^}]*}//' "$(g++ -print-file-name=specs)"
mkdir -p /opt/parley/runtimes
ln -sf "$gcc"/lib/lib{stdc++,gcc_s,atomic,asan,tsan,ubsan}.so.? /opt/parley/runtimes
echo /opt/parley/runtimes >/etc/ld.so.conf.d/00-parley-gcc.conf
ldconfig

# Clang would take the C++ library of Debian's GCC.
clang=/usr/lib/llvm-22/bin
mkdir -p "$clang"
echo "--gcc-install-dir=$(dirname "$(g++ -print-libgcc-file-name)")" >"$clang/$(uname -m)-pc-linux-gnu.cfg"
