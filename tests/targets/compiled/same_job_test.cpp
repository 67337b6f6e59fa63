// Two MPI ranks in the folders a and b, which stand for two machines.
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class TwoMachines : public ScriptFixture {
 protected:
  void SetUp() override {
    expect_status(0, R"(mkdir a b; echo '{"protocol": "bracha", "n": 4, "t": 1, "runs": 2}' | tee a/e.json >b/e.json)");
    if (expect_status(0, "command -v mpirun && ldd \"$BUILD/libparley.so\" || true").find("libmpi") ==
        std::string::npos)
      GTEST_SKIP() << "no MPI";
  }

  static std::string launch(const std::string& first, const std::string& second) {
    return "mpirun --allow-run-as-root --oversubscribe --bind-to none -n 1 -wdir $PWD/a parley " + first +
           " : -n 1 -wdir $PWD/b parley " + second;
  }
  static std::string launch(const std::string& both) { return launch(both, both); }
};

TEST_F(TwoMachines, NeedTheSameCommand) {
  expect_status(0, launch("simulate e.json --seed 2 --runs 3", "simulate $PWD/b/e.json --runs 3 --seed 2 --threads 1"));
  for (const char* other : {"simulate e.json --seed 2", "list", "simulate e.json --source ."})
    expect_output(2, launch("simulate e.json", other), "differ in the command");
}

TEST_F(TwoMachines, NeedTheSameExperiment) {
  expect_status(0, "sed -i s/4/5/ b/e.json");
  for (const std::string verb : {"simulate", "explore", "attack"})
    expect_output(2, launch(verb + " e.json"), "differ in the experiment");
}

// The graph is too large to be copied into the experiment.
TEST_F(TwoMachines, NeedTheSameGraph) {
  expect_status(0, "for i in {0..64}; do for ((j = 0; j < i; ++j)); do echo $i $j; done; done | tee a/g >b/g");
  const std::string command = launch(R"(simulate e.json --set n=65 --set 'topology={"type":"edge_list","file":"g"}')");
  expect_status(0, command);
  expect_output(2, "sed -i 1d b/g; " + command, "a file that it names");
}

TEST_F(TwoMachines, NeedTheSameCodeAtAnyPath) {
  const std::string command = launch("simulate demo/experiment.json --source demo --runs 2");
  expect_status(0, "parley new a/demo; cp -r a/demo b; " + command);
  expect_output(2, "sed -i 's|/ 2 + 1|/ 2 + 0|' b/demo/demo.hpp; " + command, "differ in the protocol's code");
}

}  // namespace
}  // namespace parley::cli
