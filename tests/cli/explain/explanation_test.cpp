// Explanations of scripted runs of a protocol that the explainer knows nothing about.
#include "explain/explanation.hpp"

#include <gtest/gtest.h>

#include "cli/console/console.hpp"
#include "experiment/traces/causality.hpp"
#include "experiment/traces/typed_values.hpp"
#include "explain/steps/cycle.hpp"
#include "explain/tampering.hpp"
#include "explain/views/trace_text.hpp"
#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "protocols/core/problems/replicated_log.hpp"
#include "tests/cli/temp_folder.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::explain {
namespace {

struct Append {
  std::uint32_t term = 0;
};

// Applies whatever it is told to.
struct Gullible {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
  };
  struct State {
    std::uint32_t length = 0;
    std::uint32_t term = 0;
  };
  using Message = Append;
  using Output = problems::ReplicatedLogOutput;
  using Problem = problems::ReplicatedLog;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Timer = NoTimer;
  static constexpr std::string_view kName = "gullible";

  static bool term_grows(const Config&, const State& before, const State& after) { return before.term <= after.term; }
  static bool terms_agree(const Config&, const State& a, const State& b) {
    return a.length != b.length || a.term == b.term;
  }
  static constexpr std::array kInvariants{each_step<&term_grows>("term_grows", "terms never fall"),
                                          each_pair<&terms_agree>("terms_agree", "equally long logs end alike")};

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config&, State&, Context<Gullible>&) {}
  static void on_message(const Config&, State& state, ProcessId, const Append& append, Context<Gullible>& context) {
    if (append.term == 0) throw std::runtime_error("no term");
    state = {state.length + 1, append.term};
    context.emit(problems::Applied{state.length, state.term, std::nullopt});
  }
  static void on_timer(const Config&, State&, const Timer&, Context<Gullible>&) {}
  static Problem problem(const Config& config, const ProcessSet& correct) {
    return Problem::of(config.n, 0, 0, correct);
  }
  static std::optional<ConfigProblem> validate(const Config&) { return std::nullopt; }
};

class Scripted : public testing::Test {
 protected:
  // Steps 0 to 2 start the correct processes.
  Scripted() {
    trace_.protocol = Gullible::kName;
    trace_.engine = "explore";
    trace_.experiment = {{"protocol", Gullible::kName}, {"n", 4U}, {"t", 1U}};
    trace_.experiment["faults"] =
        nlohmann::json::parse(R"({"byzantine": [{"process": 3, "strategies": [{"type": "mute"}]}]})");
    trace_.faulty = {3};
    for (std::uint32_t id = 0; id < 3; ++id) trace_.steps.emplace_back().process = id;
  }

  void append(std::uint32_t process, std::uint32_t term, int times = 1) {
    world::TraceStep step;
    step.kind = world::EventKind::kInject;
    step.process = process;
    step.from = 3;
    step.message = world::to_hex(encode(Append{term}));
    trace_.steps.insert(trace_.steps.end(), static_cast<std::size_t>(times), step);
  }

  void complete() {
    static constexpr modules::ProtocolModule kModule = modules::describe_module<Gullible>("test");
    static const ProtocolEntry& entry = verbs::register_module(kModule);
    entry.complete(experiment::parse_experiment(trace_.experiment, "script"), trace_, SIZE_MAX);
  }

  void expect_explained(const std::string& property, const std::vector<std::size_t>& key_steps,
                        const std::vector<std::string>& texts) {
    complete();
    const Explanation explanation = explain_trace(trace_, property);
    std::string all;
    for (const std::string& line : explanation_lines(explanation, "")) all += line + "\n";
    EXPECT_EQ(explanation.key_steps, key_steps) << all;
    for (const std::string& text : texts) EXPECT_PRED_FORMAT2(testing::IsSubstring, text, all);
  }

  world::Trace trace_;
};

TEST_F(Scripted, AConflictDeepInALogIsTwoOutputs) {
  append(0, 1, 25);
  append(2, 1, 10);
  append(1, 1, 19);
  append(1, 2);
  append(2, 1);
  expect_explained(
      "state_machine_safety", {22, 57},
      {"It requires that no two servers apply different entries at an index.",
       "step 22   p0 outputs Applied{index: 20, term: 1,", "step 57   p1 outputs Applied{index: 20, term: 2,",
       "term: 1 vs 2", "lead up to these: 38", "gullible, n=4, t=1; faulty: p3 (Byzantine)"});
}

TEST_F(Scripted, AStepInvariantShowsTheChange) {
  append(0, 5);
  append(0, 4);
  append(0, 3);
  expect_explained("term_grows", {4}, {"terms never fall", "p0 reaches State{length: 2, term: 4}", "term: 5 -> 4"});
}

TEST_F(Scripted, NoValueOfAReExecutedTraceNeedsParsing) {
  append(0, 5);
  append(0, 4);
  complete();
  const Explanation explanation = explain_trace(trace_, "term_grows");
  const world::TraceStep& last = trace_.steps.back();
  for (const auto& [text, key] :
       {std::pair{last.text, "term"}, {last.state_text, "length"}, {last.outputs.at(0), "index"}}) {
    const traces::ValueLayout* layout = explanation.typed->find(text);
    ASSERT_NE(layout, nullptr) << text;
    EXPECT_EQ(layout->parts.at(0).key, key);
  }
}

TEST_F(Scripted, APairInvariantNamesOnlyTheProcessesConcerned) {
  append(0, 7, 2);
  append(2, 7);
  append(1, 8);
  expect_explained("terms_agree", {5, 6},
                   {"p2 reaches State{length: 1, term: 7}", "p1 and p2 differ in", "term: 8 vs 7"});
}

TEST_F(Scripted, AnInvariantThatBreaksOnTheWayIsShownToo) {
  append(0, 5);
  append(0, 4);
  append(1, 6);
  expect_explained(
      "state_machine_safety", {3, 5},
      {"term: 5 vs 6", "Invariant term_grows (terms never fall) is violated too:\n    step 4 ", "term: 5 -> 4"});
}

TEST_F(Scripted, ALaggardWaitsForItsNextOutput) {
  append(0, 1, 2);
  append(1, 1, 3);
  append(2, 1, 3);
  expect_explained("convergence", {4}, {"p0 (no timer set) never outputs what p1 does at step 7: Applied{index: 3,"});
}

TEST_F(Scripted, AFailedHandlerIsTheLastStep) {
  append(1, 6, 2);
  trace_.failure = {trace_.steps.back(), "threw map::at"};
  trace_.failure->step.text = "Append{term: 6}";
  trace_.steps.pop_back();
  expect_explained("handlers_return", {4},
                   {"every handler returns", "step 4    the handler of p1 threw map::at", "p3 sends p1 Append{term: 6}",
                    "step 3    p1 reaches State{length: 1, term: 6}"});
}

TEST_F(Scripted, ReplayEndsAtAHandlerThatFailsNow) {
  append(1, 6);
  complete();
  append(1, 0);
  append(2, 6);
  const cli::TempFolder folder;
  Command command;
  command.verb = "replay";
  command.verb = "replay";
  command.files = {folder.path() / "run.trace.jsonl"};
  command.out = folder.path();
  command.json = folder.path() / "result.json";
  world::write_trace(trace_, command.files.front());
  testing::internal::CaptureStdout();
  const int status = cli::run_on_console(command, std::atomic(false));
  const std::string output = testing::internal::GetCapturedStdout();
  EXPECT_EQ(status, 1);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "step 4    the handler of p1 threw no term", output);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "!  the handler threw no term\n", output);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, R"("failure":"threw no term")", cli::read_text(folder.path() / "run.html"));
}

TEST_F(Scripted, AnImpossibleTraceSaysSo) {
  append(0, 1);
  trace_.steps.erase(trace_.steps.begin());
  expect_explained("integrity", {2}, {"recorded texts alone", "could not all be executed"});
}

TEST(Tampering, IsToldReceiverByReceiver) {
  using To = std::vector<std::uint32_t>;
  TamperingLog log(5);
  log.compare(0, 0, {{0, std::nullopt, "Vote{v: 1}"}},
              {{0, To{1}, "Vote{v: 1}"}, {1, To{2, 3}, "Vote{v: 2}"}, {2, To{1}, "Ask"}});
  log.compare(1, 0, {}, {{3, To{4}, "Vote{v: 1}"}});
  log.compare(2, 0, {{0, std::nullopt, "Ask"}}, {{4, To{1, 2, 3, 4}, "Ask"}});
  std::vector<std::string> told;
  for (const Tampering& tampering : log.take()) told.push_back(describe(tampering));
  EXPECT_EQ(told, (std::vector<std::string>{"sends p1 an extra Ask", "sends p2, p3 an altered Vote",
                                            "withholds Vote from p4", "sends p4 a delayed Vote"}));
}

world::Trace timers_named(const std::string& letters) {
  world::Trace trace;
  for (const char letter : letters) {
    trace.steps.emplace_back().kind = world::EventKind::kTimer;
    trace.steps.back().text = letter + ("{round: " + std::to_string(trace.steps.size()) + "}");
  }
  return trace;
}

TEST(Cycle, StartsWhereOnlyTheSameKindsRepeat) {
  std::string letters = "abxaybz";
  for (int round = 0; round < 100; ++round) letters += round % 3 == 0 ? "abc" : "bac";
  const traces::Cycle cycle = traces::find_cycle(timers_named(letters)).value_or(traces::Cycle{});
  EXPECT_EQ(cycle.from, 7U);
  EXPECT_EQ(cycle.until, 10U);
  EXPECT_FALSE(cycle.is_exact);
}

TEST(Cycle, IsNoPauseBetweenKindsThatBeganLate) {
  std::string letters;
  for (int round = 0; round < 40; ++round) letters += (round > 20 && round % 8 == 6 ? 'c' : 'b') + std::string(39, 'a');
  const traces::Cycle cycle = traces::find_cycle(timers_named(letters)).value_or(traces::Cycle{});
  const std::string turn = letters.substr(cycle.from, cycle.until - cycle.from);
  EXPECT_EQ(std::set(turn.begin(), turn.end()), (std::set{'a', 'b', 'c'}));
}

TEST(Cycle, ARunThatKeepsDoingNewThingsHasNone) {
  std::string letters;
  for (char letter = 'a'; letter <= 'z'; ++letter) letters.append(4, letter);
  EXPECT_FALSE(traces::find_cycle(timers_named(letters)));
}

TEST(Listing, OfALongRunKeepsTheStepsThatTheExplanationNames) {
  Explanation explanation;
  explanation.sections = {{"Faults", {{300, "a fault"}, {303, "another"}}}};
  explanation.cycle = traces::Cycle{500, 510};
  const std::string text = steps_text(timers_named(std::string(1000, 'a')), explanation, false);
  for (const char* part : {"... 220 further steps ...\n 300 ", "... 196 further steps ...\n      then again",
                           "... 419 further steps ...\n 920 "})
    EXPECT_PRED_FORMAT2(testing::IsSubstring, part, text);
}

TEST(Causality, FollowsMessagesAndProcessOrder) {
  world::Trace trace;
  for (const std::uint32_t process : {0U, 1U, 0U, 2U, 0U, 1U}) trace.steps.emplace_back().process = process;
  trace.steps[0].sends = {{0, std::nullopt, "A"}};
  trace.steps[2].sent = 2;
  trace.steps[4].sent = 1;
  trace.steps[5].kind = world::EventKind::kDeliver;
  trace.steps[5].sequence = 1;
  EXPECT_EQ(traces::Causality(trace).past_of({5}), (std::vector{true, true, true, false, false, true}));
}

}  // namespace
}  // namespace parley::explain
