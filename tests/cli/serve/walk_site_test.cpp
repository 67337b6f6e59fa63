// What the page of `explore --serve` is told: states, steps, ways, traces; and how bad requests are refused.
#include <algorithm>
#include <sstream>

#include "modules/instance.hpp"
#include "net/world/trace.hpp"
#include "tests/cli/serve/site_fixture.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

const json& named(const json& list, std::string_view name) {
  for (const json& element : list)
    if (element.at("name") == name) return element;
  throw std::runtime_error("nothing of that name");
}

TEST_F(SiteFixture, TellsTheStateOfAPlainModelAndWhatCanHappen) {
  open(kPhilosophers);
  const json first = view("");
  EXPECT_EQ(first.at("path"), json({0})) << "one initial state: there is nothing to choose";
  EXPECT_EQ(first.at("least"), 1);
  EXPECT_EQ(first.at("state"), "0 hungry, 1 hungry, 2 hungry");
  EXPECT_EQ(first.at("steps").size(), 3U);
  EXPECT_EQ(first.at("steps")[1].at("text"), "philosopher 1 takes fork 1");
  EXPECT_FALSE(named(first.at("properties"), "eats").at("witnessed"));
  const json stuck = view("0.0.1.1");  // everybody has a fork
  EXPECT_EQ(stuck.at("ending"), "end");
  EXPECT_TRUE(stuck.at("steps").empty());
  EXPECT_TRUE(named(stuck.at("properties"), "all_eat").at("unfulfilled"));
  EXPECT_NE(stuck.at("diagram").get<std::string>().find("data-step=\"3\""), std::string::npos);
}

TEST_F(SiteFixture, FindsTheShortestWay) {
  open(kPhilosophers);
  const json way = json::parse(ask("/find", "path=0.0&property=eats").body);
  ASSERT_EQ(way.at("path").size(), 3U) << "from there one step is enough";
  EXPECT_TRUE(
      named(view("0.0." + std::to_string(way.at("path")[2].get<int>())).at("properties"), "eats").at("witnessed"));
  const json stuck = json::parse(ask("/find", "path=0&property=all_eat").body);
  EXPECT_EQ(stuck.at("path").size(), 4U);
  EXPECT_TRUE(json::parse(ask("/find", "path=0.0.1.1&property=eats").body).contains("note")) << "too late";
}

TEST_F(SiteFixture, TellsProcessesAndMarksStepsThatBreakAProperty) {
  open(kBracha);
  const json first = view("");
  ASSERT_EQ(first.at("processes").size(), 4U);
  EXPECT_TRUE(first.at("processes")[3].at("faulty"));
  EXPECT_NE(first.at("processes")[0].at("state").get<std::string>().find('{'), std::string::npos);
  ASSERT_FALSE(first.at("steps").empty());
  for (const json& step : first.at("steps")) EXPECT_EQ(step.at("kind"), "inject") << "nobody but the liar has spoken";
  const json next = view("0.0");
  EXPECT_TRUE(next.at("processes")[0].contains("before") || next.at("processes")[1].contains("before"));
  const auto sent = [](const json& process) { return !process.at("messages").empty(); };
  EXPECT_TRUE(std::any_of(next.at("processes").begin(), next.at("processes").end(), sent));
}

TEST_F(SiteFixture, ATraceOfTheWalkReplaysAndIsFollowed) {
  open(kBracha);
  const std::string text = ask("/trace", "path=0.0.1.0").body;
  std::istringstream file(text);
  const world::Trace trace = world::parse_trace(file, "walk");
  EXPECT_EQ(trace.steps.size(), 3U + 3U);
  const Experiment experiment = experiment::parse_experiment(trace.experiment, "walk");
  const VerbResult replayed = verbs::find_protocol(experiment).replay(experiment, trace);
  for (const PropertyVerdict& verdict : replayed.verdicts)
    EXPECT_NE(verdict.verdict, Verdict::kViolated) << verdict.note;
  const tcp::HttpAnswer answer = site_->respond(post("/follow", text));
  ASSERT_EQ(answer.status, 200U) << answer.body;
  EXPECT_EQ(json::parse(answer.body).at("path"), json({0, 0, 1, 0}));
}

TEST_F(SiteFixture, RefusesBadRequests) {
  open(kPhilosophers);
  EXPECT_EQ(ask("/nowhere").status, 404U);
  EXPECT_EQ(ask("/view", "path=0.x").status, 400U);
  EXPECT_EQ(ask("/view", "path=0..1").status, 400U);
  EXPECT_EQ(ask("/view", "path=-1").status, 400U);
  EXPECT_EQ(ask("/view", "path=99999999999").status, 400U);
  EXPECT_EQ(ask("/view", "path=7").status, 404U);
  EXPECT_EQ(ask("/view", "path=0.9").status, 404U);
  EXPECT_EQ(ask("/trace", "path=0.9").status, 404U);
  EXPECT_EQ(ask("/find", "path=0.9&property=eats").status, 404U);
  EXPECT_EQ(ask("/find", "path=0&property=sleeps").status, 404U);
  EXPECT_EQ(ask("/follow").status, 405U);
  EXPECT_EQ(site_->respond(post("/view", "")).status, 405U);
  EXPECT_EQ(site_->respond(post("/follow", "no trace")).status, 422U);
  std::string longest = "path=0";
  for (int step = 0; step < 20'000; ++step) longest += ".0";
  EXPECT_EQ(ask("/view", longest).status, 400U);
}

// A page from elsewhere can have its name mean this machine, and would then ask under that name.
TEST_F(SiteFixture, AnswersNobodyWhoAsksForAnotherHost) {
  open(kPhilosophers);
  EXPECT_EQ(site_->respond(get("/view", "path=0", "example.org")).status, 403U);
  EXPECT_EQ(site_->respond(get("/view", "path=0", "")).status, 403U);
  EXPECT_EQ(site_->respond(get("/view", "path=0", "localhost:8080")).status, 200U);
}

TEST_F(SiteFixture, ThePageLoadsNothingFromElsewhere) {
  open(kPhilosophers);
  for (const std::string_view part : {"/", "/walk.css", "/walk.js"}) {
    const tcp::HttpAnswer answer = ask(part);
    EXPECT_EQ(answer.status, 200U);
    EXPECT_EQ(answer.body.find("://"), std::string::npos) << part;
  }
}

}  // namespace
}  // namespace parley::cli
