// Sweep pages: the choice of axes, and the charts as a browser draws them.
#include <gtest/gtest.h>

#include "cli/report/page.hpp"
#include "cli/report/plot.hpp"
#include "cli/report/sweep_layout.hpp"
#include "experiment/result.hpp"
#include "tests/cli/serve/browser.hpp"
#include "verbs/sweep/tables.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

// A point of a QUANTAS sweep. The timeout follows the delay.
json swept_point(int delay, int peers) {
  const auto value = [](const char* path, const json& given) { return json{{"path", path}, {"value", given}}; };
  const std::string name = "<b>experiment & " + std::to_string(delay) + "_" + std::to_string(peers);
  return {{"at", json::array({value("id", name)})},
          {"with", {value("maxDelay", delay), value("timeout", 2 * delay), value("initialPeers", peers)}},
          {"quantas", {{"latency", delay * 100.5 + peers}, {"leaderChanges", 3}}}};
}

json swept_grid(int delays, int sizes) {
  json points;
  for (int delay = 1; delay <= delays; ++delay)
    for (int peers = 1; peers <= sizes; ++peers) points.push_back(swept_point(delay, peers));
  return points;
}

TEST(SweepPage, TheParameterWithMostValuesIsTheAxis) {
  const SweepLayout layout = lay_out_sweep(swept_grid(2, 5));
  ASSERT_EQ(layout.panels.size(), 1U);
  EXPECT_EQ(layout.panels[0].axis, "initialPeers");
  EXPECT_EQ(layout.panels[0].series.at(1).name, "maxDelay = 2");
  EXPECT_EQ(layout.dependent, std::vector<std::string>{"timeout"});
}

TEST(SweepPage, EveryPointOfAnIrregularSweepIsShown) {
  const SweepLayout layout =
      lay_out_sweep({swept_point(1, 1), swept_point(2, 1), swept_point(3, 1), swept_point(1, 2), swept_point(9, 9)});
  ASSERT_EQ(layout.panels.size(), 3U);
  EXPECT_EQ(layout.panels[0].series.at(0).points, (std::vector<std::size_t>{0, 1, 2}));
  EXPECT_EQ(layout.panels[1].series.at(0).points, (std::vector<std::size_t>{0, 3}));
  EXPECT_EQ(layout.panels[2].series.at(0).points, std::vector<std::size_t>{4});
}

TEST(SweepPage, GivesUnitsAndFoldsConstantMetrics) {
  const std::string html = sweep_section({{"points", swept_grid(11, 10)}});
  for (const char* text : {"quantas_latency (rounds)", "maxDelay (rounds)", "initialPeers (peers)", "<rect",
                           "<td>quantas_leaderChanges</td><td class=number>3<"})
    EXPECT_NE(html.find(text), std::string::npos) << text;
  EXPECT_EQ(html.find("leaderChanges against"), std::string::npos);
}

TEST(SweepPage, CsvTextIsNeverAFormula) {
  for (const std::string text : {"=1", "+1", "-a", "@a", " =1", "\t1"}) EXPECT_EQ(verbs::csv_field(text), "'" + text);
  EXPECT_EQ(verbs::csv_field("=a(\"b\",1)"), "\"'=a(\"\"b\"\",1)\"");
  EXPECT_EQ(verbs::csv_field("a-b"), "a-b");
}

TEST(SweepPage, LabelsDoNotOverlapAndDownloadsAreSvg) {
  if (chromium().empty()) GTEST_SKIP() << "needs the package chromium";
  json names = swept_grid(11, 10);
  for (json& point : names) point.erase("with");
  Page page;
  for (const json& points : {swept_grid(11, 10), swept_grid(70, 9), swept_grid(110, 2), names})
    page.results.push_back({{"points", points}});
  const TempFolder folder;
  experiment::write_text(folder.path() / "sweep.html", to_html(page));
  Browser browser(chromium(), "file://" + (folder.path() / "sweep.html").string());
  EXPECT_EQ(browser.evaluate(R"([...document.querySelectorAll('svg')].map(svg => {
    const frame = svg.getBoundingClientRect();
    const boxes = [...svg.querySelectorAll('text')].map(text => text.getBoundingClientRect());
    const touch = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    return boxes.filter(a => a.left < frame.left || a.right > frame.right || boxes.some(b => touch(a, b))).length;
  }))"),
            json({0, 0, 0, 0}));
  EXPECT_EQ(browser.evaluate(R"(Promise.all([...document.querySelectorAll('a[download]')].map(link =>
    Object.assign(new Image(), {src: link.href}).decode().then(() => true, () => false))))"),
            json({true, true, true, true}));
  EXPECT_EQ(browser.evaluate("document.querySelectorAll('b').length"), 0);
}

}  // namespace
}  // namespace parley::cli
