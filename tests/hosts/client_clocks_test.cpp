// Histories of two clients whose clocks differ: a verdict is given only if no offset could change it.
#include "verbs/replay/client_clocks.hpp"

#include <algorithm>
#include <gtest/gtest.h>

#include "deploy/fleet/host_clock.hpp"
#include "verbs/replay/clock_bounds.hpp"

namespace parley::cli {
namespace {

// Process 0 is a server, 1 and 2 are clients. Times are true ones; each process adds its own offset.
class Exchanges {
 public:
  explicit Exchanges(std::uint64_t offset) : offsets_{7'000'000, 5'000, offset} {}

  // The request and the answer are under way for `flight` each.
  void operate(std::uint32_t client, bool writes, std::uint64_t value, std::uint64_t from, std::uint64_t flight) {
    add(from, client, std::nullopt);
    add(from + flight, 0, client);
    add(from + 2 * flight, client, 0);
    const problems::RegisterOperation call{writes ? problems::RegisterCall::kPut : problems::RegisterCall::kGet, 0,
                                           writes ? value : 0};
    seen.push_back({client, call, problems::RegisterResult{true, value}, from + offsets_.at(client),
                    from + 2 * flight + offsets_.at(client)});
  }

  // A quick round trip between the clients, which ties their clocks together.
  void chat(std::uint64_t at) {
    add(at, 1, std::nullopt);
    add(at + 5, 2, 1);
    add(at + 10, 1, 2);
  }

  Verdict verdict() const { return verbs::check_across_clocks(trace, seen, 0); }

  world::Trace trace;
  history::RegisterHistory seen;
  std::vector<std::uint64_t> true_times;

 private:
  void add(std::uint64_t time, std::uint32_t process, std::optional<std::uint32_t> from) {
    world::TraceStep& step = trace.steps.emplace_back();
    step.tick = time + offsets_.at(process);
    step.process = process;
    step.kind = from ? world::EventKind::kDeliver : world::EventKind::kTimer;
    step.from = from.value_or(0);
    step.sequence = from ? sent_.at(*from) - 1 : 0;
    step.sent = 1;
    ++sent_.at(process);
    true_times.push_back(time);
  }

  std::array<std::uint64_t, 3> offsets_;
  std::array<std::uint32_t, 3> sent_{};
};

// Client 1 writes 1 from 1,000 to 1,200; client 2 then reads.
Exchanges write_then_read(std::uint64_t offset, std::uint64_t read, bool chats) {
  Exchanges run(offset);
  if (chats) run.chat(100);
  run.operate(1, true, 1, 1000, 100);
  run.operate(2, false, read, 1250, 100);
  if (chats) run.chat(2000);
  return run;
}

TEST(ClientClocks, VerdictsDoNotDependOnTheOffset) {
  for (const std::uint64_t offset : {0U, 4'000U, 900'000'000U}) {
    EXPECT_EQ(write_then_read(offset, 1, true).verdict(), Verdict::kHolds) << offset;
    EXPECT_EQ(write_then_read(offset, 0, true).verdict(), Verdict::kViolated) << offset;
    EXPECT_EQ(write_then_read(offset, 0, false).verdict(), Verdict::kUnknown) << "the read may have overlapped";
  }
}

TEST(ClientClocks, OneClientNeedsNoBounds) {
  for (const std::uint64_t read : {0U, 1U}) {
    Exchanges run(0);
    run.operate(1, true, 1, 1000, 100);
    run.operate(1, false, read, 1200, 100);
    EXPECT_EQ(run.verdict(), read == 1 ? Verdict::kHolds : Verdict::kViolated);
  }
}

TEST(ClockBounds, ContainTheTrueTimes) {
  const Exchanges run = write_then_read(123'456, 1, true);
  const std::vector<verbs::TimeBounds> bounds = verbs::bound_steps(run.trace, [](std::uint32_t id) { return id == 1; });
  for (std::size_t at = 0; at < bounds.size(); ++at) {
    const auto time = static_cast<std::int64_t>(run.true_times[at] + 5'000);
    EXPECT_LE(bounds[at].earliest, time) << at;
    EXPECT_GE(bounds[at].latest, time) << at;
    EXPECT_LE(bounds[at].latest - bounds[at].earliest, 210) << at;
  }
}

TEST(ClockBounds, AligningKeepsTheReferenceAndCausality) {
  const world::Trace before = write_then_read(0, 1, true).trace;
  world::Trace after = before;
  verbs::align_steps(after, [](std::uint32_t id) { return id == 1; });
  EXPECT_TRUE(std::ranges::is_sorted(after.steps, {}, &world::TraceStep::tick));
  // Concurrent steps may change places. Every step sends one message, so a sequence number counts its sender's steps.
  std::array<std::vector<const world::TraceStep*>, 3> originals;
  for (const world::TraceStep& step : before.steps) originals.at(step.process).push_back(&step);
  std::array<std::uint32_t, 3> taken{};
  ASSERT_EQ(after.steps.size(), before.steps.size());
  for (const world::TraceStep& step : after.steps) {
    const world::TraceStep& original = *originals.at(step.process).at(taken.at(step.process)++);
    EXPECT_TRUE(step.kind == original.kind && step.from == original.from && step.sequence == original.sequence);
    EXPECT_TRUE(step.process != 1 || step.tick == original.tick);
    EXPECT_TRUE(step.kind != world::EventKind::kDeliver || step.sequence < taken.at(step.from));
  }
}

TEST(HostClock, TakesTheTightestBoundAfterDrift) {
  deploy::hosts::HostClock clock;
  clock.add(0, 5'090, 100);  // the host is 5,000 ahead
  clock.add(1'000'000, 1'005'010, 1'000'400);
  EXPECT_EQ(clock.at(5'090).ahead, 5'040);
  EXPECT_DOUBLE_EQ(clock.at(5'090).error, 51);
  EXPECT_EQ(clock.latest().ahead, 4'810) << "a second of drift outweighs the shorter round trip";
  EXPECT_DOUBLE_EQ(clock.latest().error, 201);
}

}  // namespace
}  // namespace parley::cli
