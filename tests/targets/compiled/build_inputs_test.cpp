// Everything that goes into a module: headers, the compiler, its environment and NDEBUG.
#include "modules/toolchain.hpp"
#include "support/sanitized.hpp"
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

using BuildInputs = ScriptFixture;

TEST_F(BuildInputs, AChangedSearchPathOrAShadowingHeaderIsCompiled) {
  expect_status(0,
                R"(parley new demo; mkdir first system other; touch system/cut.h; echo '#include <stale>' >other/cut.h
      sed -i 's/^#include <optional>/#include "cut.h"\n&/' demo/demo.hpp
      echo -e '#!/bin/sh\nexec c++ $EXTRA "$@" -O0' >cxx; chmod +x cxx)");
  const std::string setup = "export PARLEY_CXX=$PWD/cxx CPLUS_INCLUDE_PATH=$PWD/first:$PWD/system; ";
  const std::string simulate = " parley simulate demo/experiment.json --source demo --runs 1";
  const auto after = [&](const std::string& change) { return setup + change + simulate; };
  expect_output(0, after(""), "compiling");
  for (const char* change : {"CPATH=other", "EXTRA=-Iother", "cp other/cut.h first;", "mv first/cut.h system;"})
    expect_output(2, after(change), "stale");
  EXPECT_PRED_FORMAT2(testing::IsNotSubstring, "compiling", expect_status(0, after(": >system/cut.h;")));
}

TEST_F(BuildInputs, AHeaderThatWasOnlyAskedForCounts) {
  const std::vector<std::string> search_path{folder_.path()};
  modules::HeaderLookups lookups(search_path);
  lookups.add(folder_.path() / "sub/a.h", "#if __has_include(<lib/b.h>) || __has_include(\"c.inc\")\n");
  EXPECT_EQ(lookups.candidates().size(), 0U);
  expect_status(0, "mkdir lib sub; touch lib/b.h sub/c.inc lib/unrelated.h");
  EXPECT_EQ(lookups.candidates().size(), 2U);
}

TEST_F(BuildInputs, AFailedAssertionIsAFinding) {
  expect_status(0,
                "parley new demo; sed -i 's/^#include <optional>/#include <cassert>\\n&/;"
                " s/state.delivered = true;/assert(config.n == 0);/' demo/demo.hpp");
  for (const std::string verb :
       {"attack demo/experiment.json", "replay out/attack-counterexample.trace.jsonl", "simulate demo/experiment.json"})
    expect_output(1, "parley " + verb + " --source demo", ": config.n == 0");
}

TEST_F(BuildInputs, AnOldCompilerIsNamedAsUnsupported) {
  expect_status(0, "parley new demo");
  for (const std::string macro : {"__GNUC__ 15", "__clang_major__ 21"}) {
    expect_status(0, "printf '#!/bin/sh\\necho \"#define " + macro + "\"\\n' >old && chmod +x old");
    expect_output(2, "PARLEY_CXX=$PWD/old parley simulate demo", "is not a supported compiler; use GCC 16");
  }
}

}  // namespace
}  // namespace parley::cli
