// What a terminal shows of a campaign and its finding.
#include <gtest/gtest.h>

#include "explain/views/code_view.hpp"
#include "explain/views/trace_text.hpp"

namespace parley::cli {
namespace {

TEST(Summary, SaysSoFarBesideAFinding) {
  VerbResult result;
  result.verb = "attack";
  result.verdicts = {{"agreement", Verdict::kHolds, 0, "not broken in 4 runs"}};
  result.verdicts[0].reason = experiment::VerdictReason::kSampled;
  EXPECT_TRUE(explain::summary_text(result).starts_with("holds")) << explain::summary_text(result);
  result.metrics["first_violation_run"] = 3;
  EXPECT_TRUE(explain::summary_text(result).starts_with("so far")) << explain::summary_text(result);
  result.points = nlohmann::json::array({{{"metrics", std::exchange(result.metrics, {})}}});
  EXPECT_TRUE(explain::summary_text(result).starts_with("so far")) << "nor has a point of a sweep gone on";
  result.verdicts = {{"delivery", Verdict::kHolds, 0, "in 4 of 4 runs"}};
  EXPECT_TRUE(explain::summary_text(result).starts_with("holds")) << "one witness is enough";
}

TEST(Summary, KeepsTheTellingFunctionsOfALongStep) {
  explain::CodeReport code;
  code.paths.resize(2);
  for (std::size_t at = 0; at < 40; ++at) {
    code.functions.push_back({std::to_string(at) + ".hpp", "common", 1, {"text"}});
    code.paths[0][at] = code.paths[1][at] = {1};
  }
  code.paths[0].erase(38);
  code.functions[38].name = "rare";
  code.functions[39].name = "suspect";
  code.path_of = {0, 1};
  code.shown = {{1, "an event", {}, {}}};
  code.suspects = {{.function = 39, .line = 1, .step = 1}};
  std::vector<std::string> lines;
  explain::add_code_lines(code, lines);
  ASSERT_GT(lines.size(), 17U);
  EXPECT_TRUE(lines[15].ends_with("38.hpp:1 rare")) << lines[15];
  EXPECT_TRUE(lines[16].ends_with("39.hpp:1 suspect")) << lines[16];
  EXPECT_TRUE(lines[17].ends_with("and 25 more functions")) << lines[17];
}

}  // namespace
}  // namespace parley::cli
