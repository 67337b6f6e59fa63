// `mpirun -n 2 parley simulate`, and `explore`: the same results as one process. Where there is no mpirun, or the
// program was built without MPI, there is nothing to hold.
#include <cstdlib>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/documents.hpp"
#include "tests/cli/program.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

// Everything but the command, and what depends on the time that it took.
json timeless(const json& value) {
  if (!value.is_structured()) return value;
  json kept = value.is_array() ? json::array() : json::object();
  for (const auto& [name, member] : value.items()) {
    if (value.is_array()) {
      kept.push_back(timeless(member));
    } else if (name.find("second") == std::string::npos && name != "peak_rss_bytes" && name != "command") {
      kept[name] = timeless(member);
    }
  }
  return kept;
}

class RanksTest : public testing::TestWithParam<int> {
 protected:
  json result_of(const std::string& launcher, const std::string& options, const std::string& verb = "simulate") {
    const std::filesystem::path file = folder_.write("small.json", small_document().dump());
    const std::filesystem::path result = folder_.path() / "result.json";
    std::filesystem::remove(result);
    const std::string command = launcher + " " + PARLEY_PROGRAM + " " + verb + " " + file.string() + " " + options +
                                " --json " + result.string() + " --out " + (folder_.path() / "out").string() + " > " +
                                output().string() + " 2>&1";
    status_ = std::system(command.c_str());
    return std::filesystem::exists(result) ? json::parse(read_text(result)) : json();
  }
  static std::string ranks() {
    return "timeout 60 mpirun --allow-run-as-root --oversubscribe -n " + std::to_string(GetParam());
  }
  std::filesystem::path output() const { return folder_.path() / "said.txt"; }
  static std::string read_text(const std::filesystem::path& file) {
    std::ostringstream text;
    text << std::ifstream(file).rdbuf();
    return text.str();
  }

  TempFolder folder_;
  int status_ = 0;
};

TEST_P(RanksTest, FindWhatOneProcessFinds) {
  if (std::system("command -v mpirun > /dev/null 2>&1") != 0) GTEST_SKIP() << "no mpirun";
  for (const char* options : {"--runs 7", "--set runs=501 --threads 1", R"(--set 'n={"sweep":[4,5]}' --runs 3)",
                              R"(--set 'precision={"metric":"rounds","relative":0.05}' --set runs=500)"}) {
    SCOPED_TRACE(options);
    const json alone = result_of("", options);
    ASSERT_TRUE(alone.is_object()) << read_text(output());
    const json shared = result_of(ranks(), options);
    if (read_text(output()).find("built without MPI") != std::string::npos) GTEST_SKIP() << "built without MPI";
    ASSERT_TRUE(shared.is_object()) << read_text(output());
    EXPECT_EQ(timeless(shared), timeless(alone));
    const std::string said = read_text(output());
    EXPECT_EQ(said.find("agreement"), said.rfind("agreement")) << "more than one rank spoke:\n" << said;
  }
}

TEST_P(RanksTest, FindTheStatesThatOneProcessFinds) {
  if (std::system("command -v mpirun > /dev/null 2>&1") != 0) GTEST_SKIP() << "no mpirun";
  for (const char* options : {"", "--symmetry"}) {
    SCOPED_TRACE(options);
    const json alone = result_of("", options, "explore");
    ASSERT_TRUE(alone.is_object()) << read_text(output());
    const json shared = result_of(ranks(), options, "explore");
    if (read_text(output()).find("built without MPI") != std::string::npos) GTEST_SKIP() << "built without MPI";
    ASSERT_TRUE(shared.is_object()) << read_text(output());
    for (std::size_t at = 0; at < alone["verdicts"].size(); ++at)
      EXPECT_EQ(shared["verdicts"][at]["verdict"], alone["verdicts"][at]["verdict"]);
    for (const char* metric : {"states", "transitions", "depth", "ends", "cuts"})
      EXPECT_EQ(shared["metrics"][metric], alone["metrics"][metric]) << metric;
  }
}

// Without its own variables, mpirun gives each rank what srun --mpi=pmix does: a PMIx server and PMIX_RANK.
TEST_P(RanksTest, ShareTheWorkUnderAPmixLauncher) {
  if (std::system("command -v mpirun > /dev/null 2>&1") != 0) GTEST_SKIP() << "no mpirun";
  for (const std::string& slurm : {std::string(), "SLURM_STEP_NUM_TASKS=" + std::to_string(GetParam())}) {
    const json shared =
        result_of(ranks() + " env -u OMPI_COMM_WORLD_SIZE -u OMPI_COMM_WORLD_RANK " + slurm, "--runs 7");
    const std::string said = read_text(output());
    if (said.find("built without MPI") != std::string::npos) GTEST_SKIP() << "built without MPI";
    ASSERT_TRUE(shared.is_object()) << said;
    EXPECT_EQ(said.find("agreement"), said.rfind("agreement")) << "more than one rank spoke:\n" << said;
  }
}

TEST_P(RanksTest, RefuseWhatTheyDoNotShare) {
  if (std::system("command -v mpirun > /dev/null 2>&1") != 0) GTEST_SKIP() << "no mpirun";
  const std::string command = ranks() + " " + PARLEY_PROGRAM + " list > " + output().string() + " 2>&1";
  EXPECT_NE(std::system(command.c_str()), 0);
  const std::string said = read_text(output());
  EXPECT_TRUE(said.find("MPI supports simulate") != std::string::npos ||
              said.find("built without MPI") != std::string::npos)
      << said;
}

// Also where one rank alone cannot use its file: the others must not wait for it.
TEST_P(RanksTest, SayOnceWhatIsWrong) {
  if (std::system("command -v mpirun > /dev/null 2>&1") != 0) GTEST_SKIP() << "no mpirun";
  const std::string good = " " PARLEY_PROGRAM " simulate " +
                           folder_.write("small.json", small_document().dump()).string() + " --runs 3 --out " +
                           (folder_.path() / "out").string();
  const std::string bad = " " PARLEY_PROGRAM " simulate none.json";
  for (const std::string& programs : {bad, good + " : -n 1" + bad, bad + " : -n 1" + good}) {
    const std::string command = ranks() + programs + " > " + output().string() + " 2>&1";
    const int status = std::system(command.c_str());
    const std::string said = read_text(output());
    if (said.find("built without MPI") != std::string::npos) GTEST_SKIP() << "built without MPI";
    EXPECT_EQ(WEXITSTATUS(status), 2) << command << said;
    const std::size_t error = said.find("parley: none.json: expected a readable file");
    EXPECT_NE(error, std::string::npos) << said;
    EXPECT_EQ(said.find("parley: ", error + 1), std::string::npos) << said;
  }
}

INSTANTIATE_TEST_SUITE_P(Numbers, RanksTest, testing::Values(2, 3));

}  // namespace
}  // namespace parley::cli
