#!/usr/bin/env bash
# tools/check_fetch_content.sh FOLDER: builds the starter there, in a project that gets this checkout's last commit
# through FetchContent, as docs/install.md describes. Then it runs the starter's property test and its tour.
set -euo pipefail
trap 'echo "check_fetch_content: failed: $BASH_COMMAND" >&2' ERR
source=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
mkdir -p "$1"
cd "$1"
cp "$source"/examples/starter/* .
fetch="include(FetchContent)
FetchContent_Declare(Parley GIT_REPOSITORY \"file://$source\" GIT_TAG $(git -C "$source" rev-parse HEAD))
FetchContent_MakeAvailable(Parley)"
project=$(<CMakeLists.txt)
echo "${project/"find_package(Parley REQUIRED)"/"$fetch"}" >CMakeLists.txt
cat >>CMakeLists.txt <<'END'
add_test(NAME tour COMMAND Parley::program tour ${PROJECT_SOURCE_DIR}/experiment.json
                           --source $<TARGET_FILE:starter_module>)
END
cmake -B build -G Ninja
ninja -C build -j "$(nproc)" parley starter_module starter_probe starter_test
ctest --test-dir build --output-on-failure --no-tests=error
