// `verify` and `replay` on .pyv models, through the program.
#include <gtest/gtest.h>

#include "tests/cli/program.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {
namespace {

class PyvCommand : public testing::Test {
 protected:
  Finished call(std::vector<std::string> arguments) {
    arguments.insert(arguments.end(), {"--out", path("")});
    return Program(folder_.path(), arguments).wait();
  }

  std::string path(const std::string& name) const { return (folder_.path() / name).string(); }

  // Stage b follows stage a, and c follows b.
  std::string stages(const std::string& claim) {
    return folder_.write("m.pyv",
                         "sort s mutable relation a(s) mutable relation b(s) mutable relation c(s)\n"
                         "init !b(X) & !c(X)\n"
                         "transition to_b(x) modifies b a(x) & (b'(X) <-> b(X) | X = x)\n"
                         "transition to_c(x) modifies c b(x) & (c'(X) <-> c(X) | X = x)\n"
                         "safety [goal] " +
                             claim);
  }

 private:
  TempFolder folder_;
};

TEST_F(PyvCommand, InferenceTurnsUnknownIntoHolds) {
  const std::string model = stages("c(X) -> a(X)");
  const Finished unknown = call({"verify", model});
  EXPECT_EQ(unknown.status, 3);
  EXPECT_NE(unknown.out.find("step 1: to_c(x=s0)"), std::string::npos) << unknown.out;
  EXPECT_NE(read_text(path("m-goal.svg")).find("c(s0) = true"), std::string::npos);
  EXPECT_EQ(call({"verify", model, "--infer"}).status, 0);
  EXPECT_FALSE(std::filesystem::exists(path("m-goal.svg")));
  EXPECT_EQ(call({"verify", path("m.inferred.pyv")}).status, 0);
}

TEST_F(PyvCommand, AViolationReplaysUnlessItWasAltered) {
  EXPECT_EQ(call({"verify", stages("!c(X)")}).status, 1);
  const std::string evidence = path("m-goal.pyv-run.json");
  EXPECT_EQ(call({"replay", evidence}).status, 1);
  const std::string text = read_text(evidence);
  for (const char* value : {"[[[0", "[[[7"}) {
    std::ofstream(evidence) << std::string(text).replace(text.find("[[[1"), 4, value);
    EXPECT_EQ(call({"replay", evidence}).status, 2);
  }
}

TEST_F(PyvCommand, RefusesBadInput) {
  const Finished broken = call({"verify", stages("d(X)")});
  EXPECT_EQ(broken.status, 2);
  EXPECT_NE(broken.err.find("m.pyv: line 5, column 15"), std::string::npos) << broken.err;
  const std::string automaton = source_dir() + "/models/bracha.ta";
  EXPECT_EQ(call({"verify", stages("true"), "--spec", "other"}).status, 2);
  EXPECT_EQ(call({"verify", stages("true"), "--tightest"}).status, 2);
  EXPECT_EQ(call({"verify", stages("true"), automaton}).status, 2);
  EXPECT_EQ(call({"verify", automaton, "--infer"}).status, 2);
}

TEST_F(PyvCommand, Cvc5ConfirmsTheCertificates) {
  const auto succeeds = [](const std::string& line) {
    return std::system(line.c_str()) == 0;  // NOLINT(concurrency-mt-unsafe): the test has one thread
  };
  if (!succeeds("command -v cvc5 > /dev/null")) GTEST_SKIP() << "cvc5 is not installed";
  const std::string models = source_dir() + "/models/first_order/";
  ASSERT_EQ(call({"verify", models + "pbft.pyv", models + "hyperedge.pyv", "--certificate", path("proofs")}).status, 0);
  EXPECT_TRUE(std::filesystem::exists(path("proofs/pbft-agreement-decide.smt2")));
  for (const auto& file : std::filesystem::directory_iterator(path("proofs")))
    EXPECT_TRUE(succeeds("cvc5 '" + file.path().string() + "' | grep -qx unsat")) << file.path();
}

}  // namespace
}  // namespace parley::cli
