// The key-value checker against exhaustive enumeration, and on histories too concurrent to enumerate.
#include "checker/history/kv_check.hpp"

#include <algorithm>
#include <gtest/gtest.h>

#include "checker/history/files/history_file.hpp"
#include "checker/history/violation.hpp"
#include "protocols/core/random.hpp"

namespace parley::history {
namespace {

// Executes the operation. False if its response is wrong.
bool execute(const KvOperation& operation, std::string& value) {
  if (operation.outcome == Outcome::kFailed) return true;
  const bool matches = operation.function != Function::kCas || value == operation.expected;
  if (operation.function == Function::kAppend) {
    value += operation.value;
  } else if (operation.function != Function::kRead && matches) {
    value = operation.value;
  }
  if (operation.outcome == Outcome::kPending) return true;
  return matches == (operation.outcome == Outcome::kOk) && operation.observed.value_or(value) == value;
}

bool some_order_works(const KvHistory& history, const std::string& value, unsigned done = 0) {
  std::uint64_t first_return = kNever;
  for (std::size_t at = 0; at < history.size(); ++at)
    if ((done >> at & 1) == 0) first_return = std::min(first_return, history[at].returned);
  if (first_return == kNever) return true;
  for (std::size_t at = 0; at < history.size(); ++at) {
    if ((done >> at & 1) != 0 || history[at].invoked > first_return) continue;
    std::string after = value;
    if (execute(history[at], after) && some_order_works(history, after, done | 1U << at)) return true;
  }
  return false;
}

bool enumeration_holds(const KvHistory& history, const CheckOptions& options) {
  if (options.initial) return some_order_works(history, *options.initial);
  std::vector<std::string> starts{"?"};
  for (const KvOperation& operation : history)
    for (const std::string& text : {operation.expected, operation.observed.value_or("")})
      for (std::size_t size = 0; size <= text.size(); ++size)
        if (std::count(starts.begin(), starts.end(), text.substr(0, size)) == 0) starts.push_back(text.substr(0, size));
  return std::any_of(starts.begin(), starts.end(), [&](const auto& start) { return some_order_works(history, start); });
}

struct Workload {
  std::uint64_t operations = 0;
  std::uint64_t overlap = 0;
  std::uint64_t values = 0;  // 0: each is written once
  std::uint64_t pending_percent = 0;
  bool appends = false;
  bool bare_mismatches = false;
};

// Linearizable by construction: operation i takes effect at time i + overlap.
KvHistory record(const Workload& workload, Rng& rng) {
  KvHistory history;
  std::string value;
  for (std::uint64_t at = 0; at < workload.operations; ++at) {
    KvOperation operation{0, static_cast<Function>(rng.below(workload.appends ? 4 : 3))};
    const auto draw = [&] { return std::string(rng.below(workload.values), 'a') + (rng.below(2) == 0 ? "b" : ""); };
    operation.value = workload.values == 0 ? '<' + std::to_string(at) + '>' : draw();
    operation.expected = at == 0 || rng.below(2) == 0 ? value : history[rng.below(at)].value;
    operation.invoked = at + rng.below(workload.overlap + 1);
    const bool matches = operation.function != Function::kCas || operation.expected == value;
    const bool is_pending = rng.below(100) < workload.pending_percent;
    if (!is_pending || rng.below(2) == 0) execute(operation, value);
    if (!is_pending) {
      operation.returned = at + workload.overlap + rng.below(workload.overlap + 1);
      operation.outcome = matches ? Outcome::kOk : Outcome::kMismatch;
      if (operation.function == Function::kRead || (matches ? rng.below(8) == 0 : !workload.bare_mismatches))
        operation.observed = value;
    }
    history.push_back(operation);
  }
  return history;
}

void corrupt(KvHistory& history, Rng& rng) {
  KvOperation& one = history[rng.below(history.size())];
  KvOperation& other = history[rng.below(history.size())];
  if (one.observed && rng.below(2) == 0) {
    one.observed = other.observed.value_or(other.value);
  } else if (one.returned != kNever && other.returned != kNever) {
    std::swap(one.invoked, other.invoked);
    std::swap(one.returned, other.returned);
  } else {
    one.expected = other.value;
  }
}

Verdict verdict_within_budget(const KvHistory& history) {
  return check_keys(split_by_key(history), with_small_budget({}, history.size())).verdict;
}

TEST(KvCheck, AgreesWithEnumeration) {
  Rng rng(static_cast<std::uint64_t>(GTEST_FLAG_GET(random_seed)));
  int violations = 0;
  for (int run = 0; run < 5000; ++run) {
    const Workload workload{2 + rng.below(9),  rng.below(5),      rng.below(3),
                            20 * rng.below(3), rng.below(2) == 0, rng.below(3) == 0};
    KvHistory history = record(workload, rng);
    for (std::uint64_t left = rng.below(5); left > 0; --left) corrupt(history, rng);
    CheckOptions options;
    if (rng.below(3) == 0) options.initial.reset();
    const Verdict expected = enumeration_holds(history, options) ? Verdict::kHolds : Verdict::kViolated;
    const KeyOperations key = split_by_key(history).front();
    ASSERT_EQ(check_key(key, options), expected) << to_json_lines(history);
    const KeyModel model(key);  // the search alone, without the shortcuts that precede it
    ASSERT_EQ(search_key(model, options.initial ? std::vector{model.value_of("")} : model.initial_values(), {}),
              expected)
        << to_json_lines(history);
    if (expected == Verdict::kHolds) continue;
    ++violations;
    ASSERT_FALSE(enumeration_holds(minimize_violation(key, options).operations, options)) << to_json_lines(history);
    ASSERT_FALSE(enumeration_holds(shortest_violating_prefix(key, options), options)) << to_json_lines(history);
  }
  EXPECT_GT(violations, 500);
}

TEST(KvCheck, AcceptsLongConcurrentHistories) {
  Rng rng(1);
  EXPECT_EQ(verdict_within_budget(record({20'000, 5000, 0, 20}, rng)), Verdict::kHolds) << "an overloaded store";
  EXPECT_EQ(verdict_within_budget(record({2000, 10, 3, 5}, rng)), Verdict::kHolds) << "few distinct values";
  EXPECT_EQ(verdict_within_budget(record({2000, 20, 0, 2, true}, rng)), Verdict::kHolds) << "appends";
}

KvOperation completed_at(std::uint64_t time, Function function, const std::string& value) {
  KvOperation operation{0, function, Outcome::kOk, "", value, "", {}, time, time + 1};
  if (function == Function::kRead) operation.observed = value;
  return operation;
}

TEST(KvCheck, FindsAStaleReadAmongUnansweredUpdates) {
  for (const Function lost : {Function::kWrite, Function::kCas, Function::kAppend}) {
    KvHistory history;
    for (std::uint32_t at = 0; at < 200; ++at) history.push_back({at, lost, Outcome::kPending, "", std::to_string(at)});
    history.push_back(completed_at(10, Function::kWrite, "a"));
    history.push_back(completed_at(20, Function::kWrite, "b"));
    history.push_back(completed_at(30, Function::kRead, "a"));
    ASSERT_EQ(verdict_within_budget(history), Verdict::kViolated);
    const Violation violation = minimize_violation(split_by_key(history).front(), {});
    EXPECT_LE(violation.operations.size(), 3U);
    EXPECT_EQ(violation.operations.back().observed, "a");
    EXPECT_TRUE(violation.conflicts.back());
  }
}

TEST(KvCheck, ACounterexampleDoesNotBlameACorrectRead) {
  const KvHistory history{completed_at(0, Function::kWrite, "a"), completed_at(2, Function::kRead, "a"),
                          completed_at(4, Function::kWrite, "b"), completed_at(6, Function::kRead, "a"),
                          completed_at(8, Function::kRead, "b")};
  const Violation violation = minimize_violation(split_by_key(history).front(), {});
  EXPECT_EQ(to_json_lines(violation.operations), to_json_lines({history[0], history[2], history[3]}));
}

TEST(KvCheck, EveryLimitGivesUnknown) {
  Rng rng(1);
  const KvHistory history = record({200, 5, 3}, rng);
  for (const SearchLimits& limits :
       {SearchLimits{.max_steps = 10}, SearchLimits{.max_bytes = 1000}, SearchLimits{.must_stop = [] { return true; }}})
    EXPECT_EQ(check_keys(split_by_key(history), {"", limits}).verdict, Verdict::kUnknown);
}

}  // namespace
}  // namespace parley::history
