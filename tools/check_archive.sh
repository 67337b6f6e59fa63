#!/usr/bin/env bash
# tools/check_archive.sh FOLDER SUITE: uses the archive and the wheel there as an ordinary user, in a minimal Debian
# system of that suite, which has Python and no compiler. It needs root.
set -euo pipefail
root=$(mktemp -d)
trap 'rm -rf --one-file-system "$root"' EXIT
mmdebstrap --quiet --variant=apt --include=python3-venv "$2" "$root"
install -d -o nobody "$root/trial"
cp "$1"/parley-*.tar.gz "$1"/parley_protocols-*.whl "$root/trial"

cat >"$root/trial/try.sh" <<'END'
set -euo pipefail
try() {
  "$1" doctor
  "$1" new "$2/echo.py"
  "$1" tour "$2/experiment.json" --source "$2/echo.py"
  sed -i 's|// 2 + 1|// 2|' "$2/echo.py"
  "$1" attack "$2/experiment.json" --source "$2/echo.py" >said || (($? == 1))
  grep 'agreement .*violated' said
  "$1" simulate "$3/share/parley/examples/python/dispersal" --runs 1 # Python loads Parley's library for the kernels
  "$1" tour "$3/share/parley/examples/bracha.json"
  echo "check_archive: the $2 took $SECONDS s"
  SECONDS=0
}
cd
tar -xf parley-*.tar.gz
try parley-*/bin/parley archive parley-*/
python3 -m venv venv
venv/bin/pip install --no-index parley_protocols-*.whl
try venv/bin/parley wheel venv/lib/*/site-packages/parley_program
END
unshare --pid --fork --mount-proc="$root/proc" chroot --userspec=nobody:nogroup "$root" \
  env -i HOME=/trial PATH=/usr/bin bash /trial/try.sh
