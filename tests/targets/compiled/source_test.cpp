// parley new, --source and the installation. A compilation takes seconds, so each test checks several things.
#include "modules/build_cache.hpp"
#include "modules/compiled/source_folder.hpp"
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

using OwnFolder = ScriptFixture;

TEST_F(OwnFolder, TheCacheFollowsTheContent) {
  use_empty_cache();
  const std::string attack = "parley attack 'a $b/demo/experiment.json' --source 'a $b/demo' --budget 2000";
  const std::string header = " 'a $b/demo/demo.hpp'";
  expect_status(0, "parley new 'a $b/demo' && cp -p" + header + " original");
  // Interrupted, then twice at once.
  expect_output(
      3,
      attack +
          " 2>log & until grep -qs compiling log; do sleep 0.01; done; kill $!; wait $! || (s=$?; cat log; exit $s)",
      "interrupted");
  expect_output(0, attack + " --out one & " + attack + " --out two; wait $!", "compiling demo");
  expect_status(0, "test -z \"$(find cache -name 'draft-*')\"");
  EXPECT_EQ(expect_status(0, "touch" + header + "; " + attack).find("compiling"), std::string::npos);

  // An edit that keeps the size and the time of the file.
  expect_output(1, "sed -i 's|/ 2 + 1|/ 2 + 0|'" + header + "; touch -r original" + header + "; " + attack, "violated");
  expect_output(1, "parley replay out/attack-counterexample.trace.jsonl --source 'a $b/demo'", "agreement");
  expect_output(2, "parley replay out/attack-counterexample.trace.jsonl", "add --source");
  expect_output(2, "parley attack \"$SOURCE/examples/bracha.json\" --source 'a $b/demo'", "the protocol of --source");
  expect_output(2, "sed -i '1i #include \"absent.hpp\"'" + header + "; " + attack, "demo.hpp:1:");
  EXPECT_EQ(expect_status(0, "cp original" + header + "; " + attack).find("compiling"), std::string::npos);
}

TEST_F(OwnFolder, ACopyOfAFolderIsNotCompiledAgain) {
  const auto attack = [](const std::string& folder) { return "parley attack " + folder + " --out out-" + folder; };
  expect_status(0, "mkdir first && cd first && parley new demo && sed -i 's|/ 2 + 1|/ 2 + 0|' demo/demo.hpp");
  const std::string suspect = "demo.hpp:";
  expect_output(1, attack("first/demo"), suspect);
  // The explanation reads the source of the copy, since the first is gone.
  const std::string moved = expect_status(1, "mv first second && " + attack("second/demo"));
  EXPECT_PRED_FORMAT2(testing::IsSubstring, suspect, moved);
  for (const char* work : {"compiling", "instrumenting"}) EXPECT_PRED_FORMAT2(testing::IsNotSubstring, work, moved);
}

TEST_F(OwnFolder, CodeThatAsksForItsPathGetsItsOwn) {
  expect_status(0, R"(mkdir first && cd first && parley new demo && cd .. &&
      echo 'inline const int told = std::puts(__FILE__);' >>first/demo/demo.hpp && cp -r first second)");
  for (const std::string folder : {"first/demo", "second/demo"})
    expect_output(0, "parley simulate " + folder + " --runs 1", "/" + folder + "/demo.hpp");
}

TEST_F(OwnFolder, ARunWithAFailedHandlerProvesNothingElse) {
  expect_status(0, "parley new demo && cp demo/demo.hpp original");
  expect_status(0, "sed -i 's/state.delivered = true;/if (config.n > 0) throw std::bad_alloc();/' demo/demo.hpp");
  const std::string found = expect_status(1, "parley attack demo/experiment.json --source demo --set attack/faulty=0");
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "asked for more memory than is available", found);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "no run was completed", found);
  EXPECT_PRED_FORMAT2(testing::IsNotSubstring, " holds ", found);
  for (const char* metric : {"longest_run              0", "handler_lines_reached    0", "runs                     0"})
    EXPECT_PRED_FORMAT2(testing::IsNotSubstring, std::string("\n") + metric, found);
  expect_output(1, "cp original demo/demo.hpp; parley replay out/attack-counterexample.trace.jsonl --source demo",
                "(std::bad_alloc) (in the recorded run, not in this replay)");
}

TEST_F(OwnFolder, AnUncheckedFindIsAFinding) {
  expect_status(0, R"(parley new demo && sed -i 's/^#include <optional>/#include <map>\n&/;
      s/^  bool delivered = false;/&\n  std::map<ProcessId, Value> heard{};\n  std::array<Value, 4> copies{};/;
      s/^    state.echoes.from. = value;/&\n    state.heard[from] = value;/;
      s/^    state.delivered = true;/&\n    state.copies[0] = state.heard.find(config.sender)->second;/
      ' demo/demo.hpp)");
  const std::string text = "end() of a map or set is dereferenced";
  expect_output(1, "parley attack demo/experiment.json --source demo", text);
  expect_output(1, "parley replay out/attack-counterexample.trace.jsonl --source demo",
                text + ", as after a find() that found nothing\n");
  for (const std::string verb : {"explore", "simulate"})
    expect_output(1, "parley " + verb + " demo/experiment.json --source demo --set faults={}", text);
}

// Without optimisation, the C++ library turns on its bounds checks by itself.
TEST_F(OwnFolder, TheTestingApiCountsOnAllChecksOrNone) {
  const std::string expand = R"(echo '#include "parley/testing.hpp"' | c++ -E -x c++ - -I"$SOURCE" )";
  const std::string claim = " | grep 'describe_module<P>(\"user\")'";
  expect_output(0, expand + "-D_GLIBCXX_ASSERTIONS" + claim, "false}");
  expect_output(0, expand + "-D_GLIBCXX_ASSERTIONS -include checker/campaign/probe/checked_iterators.hpp" + claim,
                "true}");
}

TEST_F(OwnFolder, AnInstallationWorksAfterItWasMoved) {
  use_empty_cache();
  expect_status(0, "cmake --install \"$BUILD\" --prefix \"$PWD/first\" && mv first moved");
  expect_status(1, "grep -rF \"$SOURCE/\" moved/lib/parley/parley.json moved/lib/cmake");
  expect_status(0, R"(sed -i 's|"compiler": \["|&/absent|' moved/lib/parley/parley.json; grep -q /absent/ "$_")");
  expect_output(0, "ldd moved/lib/parley/parley", "moved/lib/parley/libparley.so");
  expect_output(0, "moved/bin/parley new demo && moved/bin/parley tour demo/experiment.json --source demo", "up  ");
  expect_status(0, "moved/bin/parley simulate moved/share/parley/examples/raft.json --runs 2");
  expect_status(0, "moved/bin/parley new other --language python");
  expect_output(2,
                "rm moved/lib/parley/modules/study_*;"
                " moved/bin/parley simulate moved/share/parley/examples/papers/m-verkle.json",
                "install the package parley-studies");
  expect_output(0, "cat moved/share/man/man1/parley.1", ".SS attack");
  expect_output(0,
                "source moved/share/bash-completion/completions/parley; COMP_WORDS=(parley attack --bu) COMP_CWORD=2;"
                " _parley parley; echo \"${COMPREPLY[@]}\"",
                "--budget");
  expect_status(0, R"(sed -i '1a #ifdef NDEBUG\n#error assertions are off\n#endif' demo/demo.hpp)");
  // The test program must see an empty optional, as attack does.
  expect_status(0,
                R"sh(sed -i 's/^    state.echoes.from. = /&config.value == 77 ? *state.echoes[from] : /' demo/demo.hpp
      sed -i 's|return holds|auto slip = testbed.with("n", 4).with("t", 1).with("parameters/value", 77).explore();\
        & \&\& slip.report.find("_M_is_engaged") != std::string::npos|' demo/demo_test.cpp
      grep -q slip demo/demo_test.cpp)sh");
  expect_output(
      0,
      "cmake -G Ninja -S demo -B demo/build -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_FLAGS_RELEASE=-DNDEBUG"
      " -DCMAKE_PREFIX_PATH=\"$PWD/moved\"; cmake --build demo/build;"
      " ctest --test-dir demo/build; moved/bin/parley simulate demo/experiment.json --source demo/build/demo.so",
      "100% tests passed");
  expect_output(0,
                "mapping=moved/share/parley/examples/refinement;"
                " sed s/starter/demo/ $mapping/refinement.cpp >demo/refinement.cpp;"
                " sed s/starter/demo/ $mapping/starter.pyv >demo/build/demo.pyv;"
                " sed -i 's/ TESTS / REFINEMENT refinement.cpp&/' demo/CMakeLists.txt;"
                " cmake --build demo/build --target demo_module;"
                " moved/bin/parley attack demo/experiment.json --source demo/build/demo.so --conform --budget 100",
                "100 of 100 runs conform");
}

TEST_F(OwnFolder, NewOverwritesNothingAndAvoidsTakenNames) {
  expect_output(2, "mkdir demo; echo mine >demo/experiment.json; parley new demo", "exists already");
  EXPECT_EQ(expect_status(0, "cat demo/*"), "mine\n");
  for (const std::string name : {"raft", "class", "hash64", "2pc", "faults"})
    expect_output(0, "parley new " + name, "my_" + name + ".hpp");
}

TEST_F(OwnFolder, UnusableSourcesAreRefused) {
  use_empty_cache();
  expect_output(2, "parley list --source absent", "absent: cannot open it: no such file");
  expect_output(2, "mkdir empty; parley list --source empty", "expected a header NAME.hpp");
  expect_output(2, "parley new two/one; parley new two/other; parley list --source two", "expected one protocol");
  expect_output(2, "PARLEY_CXX=absent-compiler parley list --source two/one", "cannot run absent-compiler");
  expect_output(2, "chmod o+w cache; parley list --source two/one", "only you can write");
  expect_output(2, "echo text >text.so; parley list --source text.so", "expected a module");
  folder_.write("old.cpp",
                "#include \"modules/export.hpp\"\n"
                "extern \"C\" const parley::modules::ModuleExport parley_module{\"0.0.1\"};\n");
  expect_output(2, "c++ -std=c++23 -I\"$SOURCE\" -fPIC -shared old.cpp -o old.so; parley list --source old.so",
                "built for Parley 0.0.1");
}

TEST_F(OwnFolder, AnExperimentCannotNameCode) {
  use_empty_cache();
  expect_status(0, "parley new demo");
  for (const std::string name : {"demo", "./demo", "../modules/bracha", "catalog"})
    expect_output(2, "parley simulate demo/experiment.json --set 'protocol=\"" + name + "\"'", "expected one of");
  expect_status(0, "test ! -e cache");
}

TEST(SourceScan, IgnoresCommentsStringsAndDeclarations) {
  EXPECT_FALSE(
      modules::scan_source("// struct Protocol {\n/* struct Protocol { */ \"struct Protocol {\" struct Protocol;")
          .defines_protocol);
  const modules::SourceScan scan = modules::scan_source("\xef\xbb\xbf# include \"a.hpp\"\r\nstruct\tProtocol\r\n{");
  EXPECT_TRUE(scan.defines_protocol);
  EXPECT_EQ(scan.includes, std::vector<std::string>{"a.hpp"});
}

TEST(DependencyRule, UnescapesFileNames) {
  EXPECT_EQ(modules::parse_dependencies("object: a\\ b.cpp \\\n c$$\\#.hpp\n"),
            (std::vector<std::string>{"a b.cpp", "c$#.hpp"}));
}

}  // namespace
}  // namespace parley::cli
