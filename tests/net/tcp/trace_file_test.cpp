// A node's trace goes on where it ended, whatever the file holds, and traces that name impossible processes merge.
#include "net/tcp/trace_file.hpp"

#include <csignal>
#include <fstream>
#include <gtest/gtest.h>
#include <sys/resource.h>

#include "support/error.hpp"
#include "tests/net/tcp/temp_folder.hpp"

namespace parley::tcp {
namespace {

using test::TempFolder;

world::Trace header() {
  world::Trace trace;
  trace.protocol = "bracha";
  trace.engine = "node";
  return trace;
}

world::TraceStep timer(std::uint64_t tick) {
  world::TraceStep step;
  step.kind = world::EventKind::kTimer;
  step.tick = tick;
  step.timer = "00";
  step.sends.push_back({0, std::nullopt, "payload"});
  return step;
}

void append_text(const std::string& path, const std::string& text) {
  std::ofstream(path, std::ios::binary | std::ios::app) << text;
}

TEST(TraceFile, GoesOnBehindTheLastDurableStep) {
  const TempFolder folder;
  const std::string path = folder.file("node.trace.jsonl");
  {
    TraceFile file(path, header(), 0);
    EXPECT_EQ(file.append(timer(1), true), 1U);
    EXPECT_EQ(file.append(timer(2), false), 2U);
    EXPECT_EQ(file.append(timer(3), true), 3U);
    EXPECT_EQ(file.append(timer(4), false), 4U);
  }
  append_text(path, "{\"kind\": \"ti");  // torn
  TraceFile file(path, header(), 1);
  EXPECT_EQ(file.lines(), 2U) << "step 3 persisted what the log does not hold";
  EXPECT_EQ(file.payloads(), 2U);
  EXPECT_EQ(file.append(timer(5), false), 3U);
  const world::Trace whole = world::read_trace(path);
  ASSERT_EQ(whole.steps.size(), 3U);
  EXPECT_EQ(whole.steps[2].tick, 5U);
}

TEST(TraceFile, HasACrashOnceAndAtTheTimeThatTheLauncherGave) {
  const TempFolder folder;
  struct Case {
    std::uint64_t killed_at;  // 0: nobody has recorded it
    std::uint64_t durable_line;
    std::uint64_t crash_tick;
  };
  for (const auto [killed_at, durable_line, crash_tick] : {Case{50, 2, 50}, Case{60, 0, 60}, Case{0, 0, 7}}) {
    const std::string path = folder.file("node-" + std::to_string(crash_tick));
    const std::size_t lines = durable_line > 0 ? 3 : 2;
    {
      TraceFile file(path, header(), 0);
      record_crash(path, ProcessId{0}, 1);  // it has no step yet
      world::TraceStep long_step = timer(7);
      long_step.text.assign(20'000, 'x');
      file.append(long_step, false);
      file.append(timer(9), true);
    }
    append_text(path, "{\"kind\": \"ti");
    if (killed_at > 0) record_crash(path, ProcessId{0}, killed_at);
    TraceFile restarted(path, header(), durable_line);
    world::TraceStep crash;
    crash.kind = world::EventKind::kCrash;
    restarted.append_crash(crash);
    record_crash(path, ProcessId{0}, 90);  // killed again before a step
    const world::Trace whole = world::read_trace(path);
    ASSERT_EQ(whole.steps.size(), lines);
    EXPECT_EQ(restarted.lines(), lines);
    EXPECT_EQ(whole.steps.back().kind, world::EventKind::kCrash);
    EXPECT_EQ(whole.steps.back().tick, crash_tick);
  }
}

using Ticks = std::vector<std::uint64_t>;

// Of all steps, or of those that lose their outputs.
Ticks ticks_in(const std::string& path, bool only_lost = false) {
  Ticks ticks;
  for (const world::TraceStep& step : world::read_trace(path).steps)
    if (!only_lost || step.cut.loses_outputs) ticks.push_back(step.tick);
  return ticks;
}

// The steps at 2, 4 and 5 wait for the disk. Only the first of them is released, at 10, and the node is killed at 20.
void write_held_steps(const std::string& path) {
  TraceFile file(path, header(), 0);
  for (const std::uint64_t tick : Ticks{1, 2, 3, 4, 5}) file.append(timer(tick), tick % 2 == 0, tick == 2 || tick > 3);
  file.append_release(ProcessId{0}, 10, 1);
  EXPECT_EQ(ticks_in(path), (Ticks{1, 10, 10}));
  record_crash(path, ProcessId{0}, 20);
}

void restart(const std::string& path, std::uint64_t durable_line) {
  world::TraceStep step;
  step.kind = world::EventKind::kRestart;
  step.tick = 30;
  TraceFile(path, header(), durable_line).append(step, false);
}

TEST(TraceFile, AStepThatIsNeverReleasedHasNotHappened) {
  const TempFolder folder;
  const std::string path = folder.file("node.trace.jsonl");
  write_held_steps(path);
  EXPECT_EQ(ticks_in(path), (Ticks{1, 10, 10, 20}));
  restart(path, 2);
  EXPECT_EQ(ticks_in(path), (Ticks{1, 10, 10, 20, 30})) << "the release stood behind the steps that were cut off";
  EXPECT_EQ(ticks_in(path, true), Ticks{});
  restart(path, 0);
  EXPECT_EQ(ticks_in(path), (Ticks{1, 20, 30})) << "with a log that is older than the trace";
}

TEST(TraceFile, ADurableStepThatIsNeverReleasedLosesItsOutputs) {
  const TempFolder folder;
  const std::string path = folder.file("node.trace.jsonl");
  write_held_steps(path);
  restart(path, 4);
  EXPECT_EQ(ticks_in(path, true), (Ticks{4, 5}));
  const std::string merged = folder.file("merged.trace.jsonl");
  world::write_trace(world::read_trace(path), merged);
  EXPECT_EQ(ticks_in(merged, true), (Ticks{4, 5}));
  append_text(path, R"({"kind": "release", "process": 0, "tick": 40, "steps": 1})");
  EXPECT_THROW(world::read_trace(path), InputError);
}

TEST(TraceFile, PassesOverEmptyLinesAndOddMarks) {
  const TempFolder folder;
  const std::string path = folder.file("node.trace.jsonl");
  { TraceFile(path, header(), 0).append(timer(1), false); }
  append_text(path, "\n\n{\"kind\": \"start\", \"process\": 0, \"persists\": \"perhaps\"}\n");
  TraceFile file(path, header(), 0);
  EXPECT_EQ(file.lines(), 2U);
  file.append(timer(5), false);
  EXPECT_EQ(world::read_trace(path).steps.size(), 3U);
}

TEST(TraceFile, RefusesWhatIsNoTrace) {
  const TempFolder folder;
  const std::string path = folder.file("node.trace.jsonl");
  append_text(path, "no trace\n");
  EXPECT_THROW(TraceFile(path, header(), 0), InputError);
}

TEST(TraceFile, RecoveryKeepsWhatPrecedesZeroedBytesAndEnds) {
  const TempFolder folder;
  const std::string sound = folder.file("sound");
  for (TraceFile file(sound, header(), 0); file.lines() < 4;) file.append(timer(1), true);
  EXPECT_FALSE(TraceFile::recover(sound, header(), 4).ended());
  std::string text;
  std::getline(std::ifstream(sound), text, '\0');
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string path = folder.file(std::to_string(at));
    append_text(path, std::string(text).replace(at, 30, 30, '\0'));
    const auto whole = static_cast<std::size_t>(std::ranges::count(text.substr(0, at), '\n'));
    EXPECT_TRUE(TraceFile::recover(path, header(), 4).failed()) << at;
    EXPECT_EQ(world::read_trace(path).steps.size(), whole == 0 ? 0 : whole - 1) << at;
    const TraceFile again = TraceFile::recover(path, header(), 4);
    EXPECT_TRUE(again.ended() && !again.failed()) << at;
  }
  EXPECT_EQ(std::filesystem::file_size(folder.file("0.damaged")), text.size());
}

TEST(TraceFile, KeepsTextsThatAreNoUtf8) {
  const TempFolder folder;
  const std::string path = folder.file("node.trace.jsonl");
  world::TraceStep step = timer(1);
  step.text = "from a peer: \xff";
  { TraceFile(path, header(), 0).append(step, false); }
  EXPECT_EQ(world::read_trace(path).steps.front().text, "from a peer: \xef\xbf\xbd");
}

TEST(TraceFile, EndsAtItsLimitAndStaysEnded) {
  const TempFolder folder;
  const std::string path = folder.file("node.trace.jsonl");
  constexpr std::uint64_t kMost = 600;
  std::uint64_t lines = 0;
  {
    TraceFile file(path, header(), 0, kMost);
    while (!file.ended()) lines = file.append(timer(1), true);
  }
  EXPECT_GT(lines, 1U);
  const TraceFile file(path, header(), lines);
  EXPECT_TRUE(file.ended()) << "with more room there would be a gap";
  EXPECT_EQ(file.lines(), lines);
}

// The limit of a file's length stands for a disk's: writes are cut off there.
TEST(TraceFile, AFullDiskEndsItAtAWholeLineForGood) {
  const TempFolder folder;
  const std::string path = folder.file("node.trace.jsonl");
  const auto old = std::signal(SIGXFSZ, SIG_IGN);
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
  std::uint64_t lines = 0;
  {
    TraceFile file(path, header(), 0);
    const rlimit full{600, before.rlim_max};
    ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &full), 0);
    while (!file.ended() && lines < 100) lines = file.append(timer(1), true);
    ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &before), 0);
    EXPECT_TRUE(file.failed());
  }
  std::signal(SIGXFSZ, old);
  EXPECT_EQ(world::read_trace(path).steps.size(), lines) << "no half line";
  const TraceFile file(path, header(), lines);
  EXPECT_TRUE(file.ended());
  EXPECT_FALSE(file.failed()) << "the disk has room again";
}

// Process 1 goes on where the trace of process 0 has ended: what it hears from then on cannot be told.
TEST(MergeTraces, EndWhereASenderHasNoMoreToSay) {
  world::TraceStep first = timer(1);
  first.sends.clear();
  first.sent = 2;
  world::TraceStep heard = timer(2);
  heard.kind = world::EventKind::kDeliver;
  heard.process = 1;
  heard.sends.clear();
  world::TraceStep second = heard;
  second.sequence = 1;
  world::TraceStep third = heard;
  third.sequence = 2;
  world::Trace a = header();
  a.steps = {first};
  world::Trace b = header();
  b.steps = {heard, second, third, timer(9)};
  const MergedTrace merged = merge_traces({b, a}, Unsent::kEnd);
  EXPECT_EQ(merged.trace.steps.size(), 3U);
  EXPECT_EQ(merged.unsent, 2U);
}

TEST(MergeTraces, EndWithATraceThatEndsEarly) {
  world::Trace full = header();
  full.steps = {timer(1), timer(3)};
  full.ends_early = true;
  world::Trace other = header();
  other.steps = {timer(2), timer(4), timer(5)};
  const MergedTrace merged = merge_traces({full, other}, Unsent::kEnd);
  EXPECT_EQ(merged.trace.steps.size(), 3U);
  EXPECT_EQ(merged.unsent, 3U);
  EXPECT_EQ(merge_traces({full}, Unsent::kEnd).unsent, 1U);
}

TEST(MergeTraces, ReachTheFailureOfANodeThatWasRestartedAfterIt) {
  world::TraceStep fatal = timer(2);  // by its own clock, before the message is sent
  fatal.kind = world::EventKind::kDeliver;
  fatal.process = 1;
  world::Trace failed = header();
  failed.steps = {timer(1)};
  failed.steps[0].process = 1;
  failed.failure = {fatal, "threw"};
  failed.ends_early = true;
  world::Trace sender = header();
  sender.steps = {timer(3), timer(4)};
  const MergedTrace merged = merge_traces({failed, sender}, Unsent::kEnd);
  ASSERT_EQ(merged.trace.steps.size(), 2U);
  EXPECT_EQ(merged.trace.steps[1].process, 0U);
  EXPECT_TRUE(merged.trace.failure.has_value());
}

TEST(MergeTraces, NeedsNoMemoryForTheProcessesThatAFileNames) {
  world::TraceStep step;
  step.kind = world::EventKind::kDeliver;
  step.process = 0xffffffff;
  step.from = 0xfffffffe;
  step.sends.push_back({0, std::nullopt, ""});
  world::Trace trace = header();
  trace.steps = {step};
  const MergedTrace merged = merge_traces({trace, trace});
  EXPECT_EQ(merged.trace.steps.size(), 2U);
  EXPECT_EQ(merged.unsent, 2U);
}

}  // namespace
}  // namespace parley::tcp
