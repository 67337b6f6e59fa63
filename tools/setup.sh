# Sourced by ./run, ./test and .ci/run from the repository root. Installs what is missing from the distribution's
# packages (Debian 12, Ubuntu 24.04 and later), and configures and builds build/. Does nothing that is done already.
# shellcheck shell=bash

parley_packages=(
  g++ cmake ninja-build ccache mold pkg-config
  libz3-dev libcadical-dev libsodium-dev libprotobuf-dev protobuf-compiler libseccomp-dev
  librapidcheck-dev libgtest-dev libbenchmark-dev python3-jsonschema
  nlohmann-json3-dev libcli11-dev libfmt-dev libspdlog-dev libpugixml-dev libyaml-dev zlib1g-dev cvc5
  libgmp-dev libisal-dev libssl-dev libopenmpi-dev openmpi-bin dpkg-dev file git libtree-sitter-dev
)

# Tests that need these are skipped without them: a browser, for the page of explore --serve; the libraries
# of docs/libraries.md; the runtimes of nodes in other languages; a debugger; an SSH server and ip, for hosts in
# network namespaces; a compiler that is too old; what builds and tests the Python package.
parley_optional=(chromium gdb libraft-dev golang-etcd-server-dev golang-go ruby nodejs openssh-server iproute2
  nftables fish tcsh clang-14 python3-pytest python3-hypothesis python3-pip python3-setuptools python3-wheel)

parley_fail() {
  echo "parley: $*" >&2
  exit 2
}

# Prints those of its arguments that are not installed.
parley_missing() {
  local installed name
  installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' "$@" 2>/dev/null || true)
  for name in "$@"; do
    grep -qxF "installed $name" <<<"$installed" || echo "$name"
  done
}

# Prints the package of the Boost headers where none of 1.81 or later is installed: the distribution's default when it
# is new enough, else the newest of its versioned ones that is.
parley_missing_boost() {
  local version
  version=$(sed -n 's/^#define BOOST_VERSION \([0-9]*\)$/\1/p' /usr/include/boost/version.hpp 2>/dev/null || true)
  [[ ${version:-0} -ge 108100 ]] && return
  version=$(apt-cache policy libboost-dev 2>/dev/null | awk '/Candidate:/ {print $2}' || true)
  if [[ $version != "(none)" ]] && dpkg --compare-versions "${version:-0}" ge 1.81; then
    echo libboost-dev
  else
    echo libboost1.81-dev
  fi
}

parley_tell_optional() {
  local missing
  missing=$(parley_missing "${parley_optional[@]}" | xargs)
  [[ -z $missing ]] || echo "parley: some tests are skipped without these packages: $missing" >&2
}

parley_apt() {
  local -a as_root=()
  if [[ $EUID -ne 0 ]]; then
    command -v sudo >/dev/null ||
      parley_fail "packages are missing, and neither root nor sudo is at hand; as root: apt-get install $*"
    as_root=(sudo)
  fi
  "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
    -o Acquire::Retries=3 -o DPkg::Lock::Timeout=120 "$@" ||
    parley_fail "apt-get could not install: $* (is the package index current and the network up?)"
}

parley_update_index() {
  if [[ $EUID -eq 0 ]]; then
    apt-get update -q
  elif command -v sudo >/dev/null; then
    sudo apt-get update -q
  fi || echo "parley: apt-get update failed; going on with the package index as it is" >&2
}

# parley_install [PACKAGE...]: what the build needs, and these.
parley_install() {
  if ! command -v dpkg-query >/dev/null; then
    parley_have_tools ||
      parley_fail "no dpkg here; install what tools/setup.sh lists with this system's package manager"
    return 0
  fi
  local -a missing
  mapfile -t missing < <(parley_missing "${parley_packages[@]}" "$@")
  local boost
  boost=$(parley_missing_boost)
  [[ ${#missing[@]} -eq 0 && -z $boost ]] && return
  command -v apt-get >/dev/null ||
    parley_fail "no apt-get here; install these packages and run again: ${missing[*]} $boost"
  echo "parley: missing packages: ${missing[*]} $boost" >&2
  parley_update_index
  boost=$(parley_missing_boost)  # the index may have been empty before
  # shellcheck disable=SC2086
  parley_apt "${missing[@]}" $boost
}

parley_install_grammar() {
  [[ -f build/tla-grammar/grammar.o ]] || command -v npm >/dev/null || parley_install npm
  tools/tla_grammar.sh build/tla-grammar ||
    echo "parley: could not install the grammar of TLA+, so TLA+ needs Java and its tests fail" >&2
}

# The tests of docs/quint.md run Quint, which the distributions do not package.
parley_install_quint() {
  local version=0.35.0
  grep -qsF "\"version\": \"$version\"" build/quint/node_modules/@informalsystems/quint/package.json && return
  command -v npm >/dev/null || parley_install npm
  npm install --prefix build/quint --ignore-scripts --no-audit --no-fund --save-exact \
    "@informalsystems/quint@$version" || echo "parley: npm could not install Quint, so the test cli/specs fails" >&2
}

# The test cli/servers runs etcd. Its packages are only unpacked, because installing them would start a service.
parley_unpack_etcd() {
  [[ ! -x build/etcd/usr/bin/etcd ]] || return 0
  local download=(apt-get download etcd-server etcd-client) package
  mkdir -p build/etcd
  (
    cd build/etcd &&
      { "${download[@]}" || { parley_update_index && "${download[@]}"; }; } &&
      for package in ./*.deb; do dpkg-deb -x "$package" .; done
  ) || echo "parley: could not download etcd, so the test cli/servers needs it in PATH" >&2
}

# On other systems CMake finds out about the libraries.
parley_have_tools() {
  local tool
  for tool in g++ cmake ninja protoc; do
    command -v "$tool" >/dev/null || return 1
  done
}

# parley_configure [OPTION...]
# shellcheck disable=SC2120
parley_configure() {
  mkdir -p build
  parley_install_grammar
  cmake --preset release "$@" >build/configure.log 2>&1 || {
    cat build/configure.log >&2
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
  ninja -C build -j "$(parley_jobs)" "$@" || parley_fail "the build failed; the errors are above"
}

# parley_test_targets FOLDER [OPTION of ctest...]: prints the targets that the selected tests need (cmake/Tests.cmake).
parley_test_targets() {
  ctest --test-dir "$@" -N -V 2>/dev/null | sed -n 's/^Labels: //p' | tr ' ' '\n' | grep -vx quick | sort -u
}
