// A line a process, with rates since the last look.
#include "cli/report/live_table.hpp"

#include <gtest/gtest.h>
#include <string>
#include <vector>

namespace parley::cli {
namespace {

using nlohmann::json;

json status(int outputs, int delivered) {
  return {{"outputs", outputs}, {"delivered", delivered}, {"peers_up", 2}, {"rejected", 1}, {"state", {{"term", 3}}}};
}

TEST(LiveTable, TellsRatesAndWhoIsDown) {
  const std::vector<json> before{status(100, 1000), json()};
  const std::vector<json> now{status(150, 1400), json(), status(5, 5)};
  const std::vector<std::string> lines = table_lines(before, now, 0.5, 20);
  ASSERT_EQ(lines.size(), 4U);
  EXPECT_EQ(lines[1], "      0       100        800     2        1  term 3");
  EXPECT_EQ(lines[2], "      1 down");
  EXPECT_EQ(lines[3], "      2        10         10     2        1  term 3");
}

TEST(LiveTable, ManyProcessesAreCutOff) {
  const std::vector<json> many(100, status(0, 0));
  const std::vector<std::string> lines = table_lines(many, many, 1, 20);
  ASSERT_EQ(lines.size(), 22U);
  EXPECT_EQ(lines.back(), "     80 more");
}

}  // namespace
}  // namespace parley::cli
