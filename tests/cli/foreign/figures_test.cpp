// The figures and the history of a run whose times are given, and the shape of the majorities ring.
#include "targets/foreign/figures/figures.hpp"

#include <gtest/gtest.h>

#include "checker/history/files/history_file.hpp"
#include "targets/foreign/figures/history_edn.hpp"
#include "targets/foreign/run_plots.hpp"

namespace parley::foreign {
namespace {

Instance instance_with(const char* workload, std::uint32_t nodes) {
  Settings settings;
  settings.workload = workload;
  settings.nemesis = {"majorities-ring"};
  return instance_of(settings, nodes);
}

TEST(RunFigures, AnElementIsStableFromTheLastReadThatLacksIt) {
  const Instance instance = instance_with("g-set", 1);
  RunRecord record;
  const auto call = [&](Microseconds ms, Function function, const char* reply) {
    const std::int64_t id = std::ssize(record.calls);
    record.ask(1000 * ms, 0, {function, id});
    record.answer(1000 * (ms + 2), id, read_reply(instance.workload, reply));
  };
  call(0, Function::add, R"({"type":"add_ok"})");
  call(10, Function::read, R"({"type":"read_ok","value":[0]})");
  call(50, Function::read, R"({"type":"read_ok","value":[]})");
  EXPECT_FALSE(figures_of(record, instance).contains("stable_latency_ms_max"));
  call(70, Function::read, R"({"type":"error","code":11})");
  call(90, Function::read, R"({"type":"read_ok","value":[0]})");
  EXPECT_EQ(figures_of(record, instance).at("stable_latency_ms_max"), 48);
  EXPECT_EQ(figures_of(record, instance).at("latency_ms_p50"), 2);
  record.note_fault(20'000, {0, FaultKind::kPause, true}, instance.roster);
  EXPECT_NE(targets::run_plots(record, instance).find("<title>pause: n0</title>"), std::string::npos);
}

TEST(RunFigures, ALateReplyStaysWithItsRequestInTheHistory) {
  const Instance instance = instance_with("lin-kv", 1);
  RunRecord record;
  record.has_registers = true;
  record.ask(1, 0, {Function::write, 5});
  record.ask(2, 0, {Function::read, 6});
  record.answer(3, 6, read_reply(instance.workload, R"({"type":"error","code":20})"));
  record.answer(4, 5, read_reply(instance.workload, R"({"type":"write_ok"})"));
  const history::KvHistory read = history::parse_history(history_edn(record, instance), "h").operations;
  EXPECT_EQ(read.at(0).value, "5");
  EXPECT_EQ(read.at(0).returned, 4U);
  EXPECT_EQ(read.at(1).observed, "");
}

TEST(MajoritiesRing, EachNodeReachesAMajorityOfItsOwn) {
  for (std::uint32_t nodes = 3; nodes < 12; ++nodes) {
    const FaultEvent ring = plan_faults(instance_with("echo", nodes), Rng::stream(1, nodes)).at(0);
    std::set<std::set<std::uint32_t>> views;
    for (std::uint32_t a = 0; a < nodes; ++a) {
      std::set<std::uint32_t> view;
      for (std::uint32_t b = 0; b < nodes; ++b)
        if (!ring.separates({a}, {b})) view.insert(b);
      EXPECT_GT(view.size(), nodes / 2);
      views.insert(view);
    }
    EXPECT_EQ(views.size(), nodes);
  }
}

}  // namespace
}  // namespace parley::foreign
