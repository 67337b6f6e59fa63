# Sourced by ./run, ./test and .ci/run from the repository root. Installs what is missing, and configures and builds
# build/. Packages come from apt if the system has or offers GCC 16 and CMake 4.4, and otherwise from conda-forge.
# It removes nothing of the user's, and does nothing that is done already.
# shellcheck shell=bash

parley_packages=(
  libc6-dev ninja-build ccache mold pkg-config
  libz3-dev libcadical-dev libsodium-dev libprotobuf-dev protobuf-compiler libseccomp-dev
  librapidcheck-dev libgtest-dev libbenchmark-dev python3-jsonschema
  nlohmann-json3-dev libcli11-dev libfmt-dev libspdlog-dev libpugixml-dev libyaml-dev zlib1g-dev cvc5
  libgmp-dev libisal-dev libssl-dev libopenmpi-dev openmpi-bin dpkg-dev file git libtree-sitter-dev
)

# Tests that need these are skipped without them: a browser, for the page of explore --serve; the libraries
# of docs/libraries.md; the runtimes of nodes in other languages; a debugger; an SSH server and ip, for hosts in
# network namespaces; what builds and tests the Python package.
parley_optional=(chromium gdb libraft-dev golang-etcd-server-dev golang-go ruby openssh-server iproute2
  nftables fish tcsh python3-pytest python3-hypothesis python3-pip python3-setuptools python3-wheel)

parley_environment=() # CMake's options for a conda environment
parley_advice="With micromamba, mamba or conda on the path, this command installs all it needs in build/, without root."

parley_fail() {
  echo "parley: $*" >&2
  exit 2
}

parley_say() { echo "parley: $*" >&2; }

# Prints those of its arguments that are neither installed nor unpacked.
parley_missing() {
  local installed name
  installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' "$@" 2>/dev/null || true)
  for name in "$@"; do
    grep -qxF "installed $name" <<<"$installed" || [[ -e build/unpacked/$name.done ]] || echo "$name"
  done
}

# parley_offers PACKAGE VERSION: whether apt would give at least that release.
parley_offers() {
  local version
  version=$(LC_ALL=C apt-cache policy "$1" 2>/dev/null | awk '/Candidate:/ {print $2}' || true)
  [[ $version == [0-9]* ]] && dpkg --compare-versions "${version#*:}" ge "$2"
}

# Prints the package of the Boost headers where none of 1.81 or later is at hand: the distribution's default when it
# is new enough, else the one that Debian 12 has beside it.
parley_missing_boost() {
  local version
  version=$(sed -n 's/^#define BOOST_VERSION \([0-9]*\)$/\1/p' {,build/unpacked}/usr/include/boost/version.hpp \
    2>/dev/null || true)
  version=${version##*$'\n'}
  [[ ${version:-0} -lt 108100 ]] || return 0
  if parley_offers libboost-dev 1.81; then echo libboost-dev; else echo libboost1.81-dev; fi
}

declare -A parley_least_release=([g++]=16 [cmake]=4.4)

# Prints those of these tools that are not on the path in that release or a later one.
parley_outdated_tools() {
  local tool least
  for tool in g++ cmake; do
    least=${parley_least_release[$tool]}
    [[ $("$tool" --version 2>/dev/null) =~ \ ([0-9]+\.[0-9]+)\.[0-9] &&
      $(printf '%s\n' "$least" "${BASH_REMATCH[1]}" | sort -V) == "$least"$'\n'* ]] || echo "$tool"
  done
}

parley_tell_optional() {
  local missing
  command -v dpkg-query >/dev/null || return 0
  missing=$(parley_missing "${parley_optional[@]}" | xargs)
  [[ -z $missing ]] || parley_say "some tests are skipped without these packages: $missing"
}

# Clusters have sudo too, but report those who try it. So it asks for a password only in the administrators' groups.
parley_may_be_root() {
  ((EUID == 0)) ||
    { command -v sudo >/dev/null && { sudo -n true 2>/dev/null || id -nG | grep -qwE 'sudo|admin|wheel'; }; }
}

parley_as_root() {
  if ((EUID == 0)); then "$@"; else sudo "$@"; fi
}

parley_update_index() {
  [[ -z ${parley_has_index:-} ]] || return 0
  parley_has_index=true
  { parley_may_be_root && parley_as_root apt-get update -qq; } ||
    parley_say "apt-get update failed; going on with the package index as it is"
}

# parley_plan PACKAGE...: prints apt's steps, one a line, without taking them. Fails if apt lacks a package.
parley_plan() { LC_ALL=C apt-get install --simulate --no-install-recommends "$@" 2>/dev/null; }

# parley_apt PACKAGE...: says what it will install, and does so unless that would remove a package.
parley_apt() {
  local plan upgraded
  plan=$(parley_plan "$@") || return
  parley_say "installing with apt-get, with their dependencies: $*"
  upgraded=$(awk '$1 == "Inst" && $3 ~ /^\[/ { printf " %s", $2 }' <<<"$plan")
  [[ -z $upgraded ]] || parley_say "they need the distribution's current release of:$upgraded"
  parley_as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-remove --no-install-recommends \
    -o Acquire::Retries=3 -o DPkg::Lock::Timeout=120 "$@"
}

# parley_unpack FOLDER PACKAGE...: the files of those packages, without installing them.
parley_unpack() (
  mkdir -p "$1" && cd "$1" && shift || exit
  apt-get download "$@" || { parley_update_index && apt-get download "$@"; } || exit
  for package in ./*.deb; do dpkg-deb -x "$package" . && rm "$package" || exit; done
)

# parley_apt_beside PACKAGE...: as parley_apt, but a package that would displace one of the user's is unpacked where
# cmake/Dependencies.cmake looks first.
parley_apt_beside() {
  local name displaced
  local -a harmless=("$@")
  if grep -q '^Remv ' <<<"$(parley_plan "$@")"; then
    harmless=()
    for name in "$@"; do
      displaced=$(parley_plan "$name" | awk '$1 == "Remv" { printf " %s", $2 }')
      [[ -n $displaced ]] || { harmless+=("$name") && continue; }
      parley_say "unpacking $name in build/unpacked, because installing it would remove:$displaced"
      parley_unpack build/unpacked "$name" && : >"build/unpacked/$name.done" || return
    done
  fi
  ((${#harmless[@]} == 0)) || parley_apt "${harmless[@]}"
}

parley_missing_for_build() { parley_outdated_tools && parley_missing "${parley_packages[@]}" && parley_missing_boost; }

# Makes the build's packages present, or prints why apt cannot.
parley_install_by_apt() {
  local tool
  local -a missing
  command -v dpkg-query >/dev/null || { echo "this system has no apt" && return 1; }
  mapfile -t missing < <(parley_missing_for_build)
  ((${#missing[@]} > 0)) || return 0
  if ! parley_may_be_root; then
    echo "installing needs root, as in: apt-get install ${missing[*]}"
    return 1
  fi
  parley_update_index >&2
  for tool in $(parley_outdated_tools); do
    parley_offers "$tool" "${parley_least_release[$tool]}" && continue
    echo "apt offers no $tool ${parley_least_release[$tool]}, so the distribution is too old or its index is missing"
    return 1
  done
  mapfile -t missing < <(parley_missing_for_build) # the index may have been empty
  parley_apt_beside "${missing[@]}" >&2 || { echo "apt-get could not install: ${missing[*]}" && return 1; }
}

parley_conda() { type -P micromamba || type -P mamba || type -P conda; }

# parley_create_environment FOLDER: the packages of environment.yml, unless they are there. The copy of that file is
# written last, so an interrupted or outdated folder is made again.
parley_create_environment() {
  local conda
  [[ ! -f $1/environment.yml || $(<"$1/environment.yml") != "$(<environment.yml)" ]] || return 0
  conda=$(parley_conda) || parley_fail "making $1 needs micromamba, mamba or conda on the path"
  parley_say "installing the packages of environment.yml from conda-forge, in $1 (about 2 GB)"
  rm -rf "$1" "${1%/*}"/{CMakeCache.txt,build.ninja} # those name the compiler and the libraries
  CONDA_ALWAYS_YES=true MAMBA_ALWAYS_YES=true "$conda" env create --quiet --prefix "$PWD/$1" --file environment.yml ||
    parley_fail "${conda##*/} could not install the packages of environment.yml"
  cp environment.yml "$1"
}

# CMake keeps the paths that it finds, so the program works later without these variables.
parley_use_environment() {
  parley_create_environment "$1"
  export PATH=$PWD/$1/bin:$PATH CC=$PWD/$1/bin/gcc
  # The system's MPI belongs to the system's compiler and libraries.
  parley_environment=(-DCMAKE_PREFIX_PATH="$PWD/$1" -DCMAKE_CXX_COMPILER="$PWD/$1/bin/g++" -DPARLEY_MPI=OFF)
}

# Prints the build's tools that are not on the path, or too old. CMake finds out about the libraries.
parley_missing_tools() {
  local tool
  for tool in $(parley_outdated_tools); do printf ' %s' "$tool"; done
  for tool in ninja protoc pkg-config; do command -v "$tool" >/dev/null || printf ' %s' "$tool"; done
}

# CMake keeps the compiler that it first found, so a build folder of an earlier release would stay with an old one.
parley_forget_old_compiler() {
  grep -qsE 'set\(CMAKE_CXX_COMPILER_VERSION "1[0-5]\.' build/CMakeFiles/*/CMakeCXXCompiler.cmake || return 0
  parley_say "build/ was made with a compiler that is too old, so it is configured afresh, with the default options"
  rm -rf build/{CMakeCache.txt,CMakeFiles,build.ninja}
}

# parley_install [PACKAGE...]: what the build needs, and these packages of the distribution.
parley_install() {
  local obstacle tools
  if [[ -d build/environment || ${PARLEY_SETUP:-} == conda ]]; then
    parley_use_environment build/environment
  elif ! obstacle=$(parley_install_by_apt); then
    tools=$(parley_missing_tools)
    if [[ -z $tools && -f build/build.ninja ]]; then
      : # what is there has served before
    elif parley_conda >/dev/null; then
      parley_say "$obstacle"
      parley_use_environment build/environment
    elif [[ -n $tools ]]; then
      parley_fail "missing:$tools; $obstacle. $parley_advice"
    else
      parley_say "$obstacle; trying the libraries that are here"
    fi
  fi
  parley_forget_old_compiler
  (($# == 0)) || parley_add "$@" || parley_fail "could not install with apt-get: $*"
}

# parley_add PACKAGE...: installs those that are missing. Fails if it cannot, and leaves to the caller what that means.
parley_add() {
  local -a missing
  mapfile -t missing < <(parley_missing "$@")
  ((${#missing[@]} > 0)) || return 0
  command -v apt-get >/dev/null && parley_may_be_root && parley_update_index && parley_apt "${missing[@]}"
}

# parley_want PROGRAM PACKAGE: for an optional part.
parley_want() {
  command -v "$1" >/dev/null || parley_add "$2" || parley_say "could not install $2; going on without it"
}

parley_install_grammar() {
  [[ -f build/tla-grammar/grammar.o ]] || parley_want npm npm
  tools/tla_grammar.sh build/tla-grammar || parley_fail "could not install the grammar of TLA+, which needs npm"
}

# The tests of docs/quint.md run Quint, which the distributions do not package.
parley_install_quint() {
  local version=0.35.0
  grep -qsF "\"version\": \"$version\"" build/quint/node_modules/@informalsystems/quint/package.json && return
  parley_want npm npm
  npm install --prefix build/quint --ignore-scripts --no-audit --no-fund --save-exact \
    "@informalsystems/quint@$version" || parley_say "npm could not install Quint, so the test cli/specs fails"
}

# The test cli/servers runs etcd. Its packages are only unpacked, because installing them would start a service.
parley_unpack_etcd() {
  [[ ! -x build/etcd/usr/bin/etcd ]] || return 0
  parley_unpack build/etcd etcd-server etcd-client ||
    parley_say "could not download etcd, so the test cli/servers needs it in PATH"
}

parley_install_linters() {
  parley_install clang-format clang-tidy-22 shellcheck mypy mkdocs mkdocs-material libraft-dev \
    golang-go cargo rust-clippy rustfmt
  PATH=$PATH:$PWD/build/ruff/bin
  command -v ruff >/dev/null && return # Debian 12 has no package of it
  local conda
  conda=$(parley_conda) || parley_fail "ruff is missing; install it, for example with: pipx install ruff"
  "$conda" create -q -y -p "$PWD/build/ruff" -c conda-forge ruff
}

# parley_configure [OPTION...]
# shellcheck disable=SC2120
parley_configure() {
  mkdir -p build
  parley_install_grammar
  cmake --preset release "${parley_environment[@]}" "$@" >build/configure.log 2>&1 || {
    cat build/configure.log >&2
    [[ -d build/environment ]] || parley_say "if a library is missing: $parley_advice Set PARLEY_SETUP=conda for that."
    parley_fail "configuring failed; the log is above"
  }
}

# One compiler per core, as far as there are 2.5 GB of memory for each. JOBS overrides it.
parley_jobs() {
  local fit cores
  fit=$(($(tools/memory.sh) * 1024 / 2500000))
  cores=$(nproc)
  echo "${JOBS:-$((fit < 1 ? 1 : fit < cores ? fit : cores))}"
}

# parley_build TARGET...: Ninja configures again when a CMake file changed; a half-made build folder has no
# build.ninja.
parley_build() {
  if [[ -f build/build.ninja ]]; then parley_install_grammar; else parley_configure; fi
  # The program takes this lock when it builds a part on first use. Two builds in one tree would corrupt it.
  mkdir -p build/modules
  flock --close build/modules/lock ninja -C build -j "$(parley_jobs)" "$@" ||
    parley_fail "the build failed; the errors are above"
}

# parley_test_targets FOLDER [OPTION of ctest...]: prints the targets that the selected tests need (cmake/Tests.cmake).
parley_test_targets() {
  ctest --test-dir "$@" -N -V 2>/dev/null | sed -n 's/^Labels: //p' | tr ' ' '\n' | grep -vx quick | sort -u
}
