// The checker of transactions: each anomaly at each level, agreement with exhaustive execution, and the reader.
#include <gtest/gtest.h>
#include <map>

#include "checker/history/transactions/check.hpp"
#include "checker/history/transactions/reader.hpp"
#include "protocols/core/random.hpp"
#include "support/error.hpp"
#include "tests/checker/history/transaction_oracle.hpp"

namespace parley::txn {
namespace {

// One transaction after another, each by its own process. A leading ! aborts one, and ? leaves its outcome unknown.
std::string in_sequence(std::initializer_list<std::string_view> transactions) {
  std::ostringstream log;
  int process = 0;
  for (std::string_view steps : transactions) {
    const char* const outcome = steps[0] == '!' ? "fail" : steps[0] == '?' ? "info" : "ok";
    steps.remove_prefix(steps.find('['));
    for (const char* type : {"invoke", outcome}) log << process << " :" << type << " :txn [" << steps << "]\n";
    ++process;
  }
  return log.str();
}

// The names of the anomalies, or the error.
std::string anomalies_in(const std::string& text, std::string_view model = kDefaultModel, const Options& options = {}) {
  try {
    return check_history(parse_transactions(text, "h").value().history, *find_model(model), options).note;
  } catch (const InputError& error) {
    return error.what();
  }
}

TEST(Transactions, EachAnomalySeparatesTwoModels) {
  const auto expect = [](const char* name, const char* allows, const char* forbids,
                         std::initializer_list<std::string_view> transactions) {
    EXPECT_EQ(anomalies_in(in_sequence(transactions), forbids), name);
    EXPECT_EQ(allows == nullptr ? "" : anomalies_in(in_sequence(transactions), allows), "") << name;
  };
  expect("unwritten-read", nullptr, "PL-1", {"[:w x 1]", "[:r x 2]"});
  expect("duplicate-elements", nullptr, "PL-1", {"[:append x 1]", "[:r x [1 1]]"});
  expect("G0", nullptr, "PL-1",
         {"[:append x 1] [:append y 1]", "[:append x 2] [:append y 2]", "[:r x [1 2]] [:r y [2]]"});
  expect("G0", nullptr, "PL-1", {"[:w x 1] [:r y 2] [:w y 1]", "[:w y 2] [:r x 1] [:w x 2]"});
  expect("G1a", "PL-1", "PL-2", {"![:append x 1]", "[:append x 2]", "[:r x [1 2]]"});
  expect("G1b", "PL-1", "PL-2", {"[:w x 1] [:w x 2]", "[:r x 1]"});
  expect("G1c", "PL-1", "PL-2", {"[:w x 1] [:r y 1]", "[:w y 1] [:r x 1]"});
  expect("future-read", "PL-1", "PL-2", {"[:r x 1] [:w x 1]"});
  expect("torn-append", "PL-1", "PL-2", {"[:append x 1] [:append x 2]", "[:r x [2]]"});
  expect("incompatible-order", "PL-1", "PL-2", {"[:append x 1] [:r x [1]]", "[:append x 2] [:r x [2]]"});
  expect("fractured-read", "PL-2", "monotonic-atomic-view", {"?[:w x 1] [:w y 1]", "[:r x 1] [:r y nil]"});
  expect("fractured-read", "monotonic-atomic-view", "read-atomic", {"[:w x 1] [:w y 1]", "[:r y nil] [:r x 1]"});
  expect("internal", "PL-2", "read-atomic", {"[:w x 1] [:r x nil]"});
  expect("lost-update", "read-atomic", "cursor-stability", {"[:r x nil] [:w x 1]", "[:r x nil] [:w x 2]"});
  expect("G-single", "read-atomic", "consistent-view", {"[:w x 1]", "[:r x 1] [:w y 1]", "[:r y 1] [:r x nil]"});
  expect("G-single", "read-atomic", "causal-cerone", {"[:w x 1]", "[:r x 1] [:w y 1]", "[:r y 1] [:r x nil]"});
  expect("G-cursor", "PL-2", "PL-CS", {"[:r x []] [:append x 1]", "[:append x 2]", "[:r x [2 1]]"});
  expect("G-cursor", "PL-2", "PL-CS", {"[:r x nil] [:r y 2] [:w x 1]", "[:w x 2] [:w y 2]"});
  expect("G-nonadjacent", "read-atomic", "PL-SI",
         {"[:w x 1]", "[:w y 1]", "[:r x 1] [:r y nil]", "[:r x nil] [:r y 1]"});
  expect("G2-item", "PL-SI", "serializable", {"[:r x nil] [:w y 1]", "[:r y nil] [:w x 1]"});
  expect("G-single-realtime", "strong-session-serializable", "PL-SS", {"[:w x 1]", "[:w x 2]", "[:r x 1]"});
  // No read orders these writes, so the certain dependencies have no cycle.
  expect("G-single", "PL-2", "serializable", {"[:w x 1] [:w y 1]", "[:w x 2] [:w y 2]", "[:r x 1] [:r y 2]"});
}

TEST(Transactions, TheShortestCycleIsShownWithItsReasons) {
  const std::string text =
      in_sequence({"[:w a 1] [:r c 1]", "[:w b 1] [:r a 1]", "[:w c 1] [:r b 1] [:r d 7]", "[:r c 1] [:w d 7]"});
  const History history = parse_transactions(text, "h").value().history;
  const auto lines = lines_of(history, check_history(history, *find_model(kDefaultModel)).anomalies.at(0));
  ASSERT_EQ(lines.size(), 6U);
  EXPECT_EQ(lines[2], "  T7 (process 3, line 8): r c 1, w d 7");
  EXPECT_EQ(lines[5], "    T7 -wr-> T5: T7 wrote 7 to key d, and T5 read it");
}

TEST(Transactions, OptionsAndLimits) {
  const std::string text = in_sequence({"[:r x 0]", "[:w x 1]", "[:r x 0]"});
  EXPECT_EQ(anomalies_in(text, "PL-3", {"0"}), "");
  EXPECT_EQ(anomalies_in(text, "PL-SS", {std::nullopt}), "G-single-realtime");
  EXPECT_EQ(anomalies_in(text, "PL-SS", {"", true}), "");
  EXPECT_TRUE(anomalies_in(text, "PL-3", {"0", false, 0}).ends_with("reached its limit"));
  EXPECT_TRUE(
      anomalies_in(in_sequence({"[:r x nil] [:w x 1]", "[:r x nil] [:w x 2]"}), "prefix").starts_with("this model"));
  EXPECT_EQ(anomalies_in(in_sequence({"![:w x 1]", "[:w x 1]", "![:w x 1]", "[:r x 1]"})), "");
}

TEST(Transactions, TheInitialValueMayBeWrittenAgain) {
  const std::string text = in_sequence({"[:r x 0]", "[:w x 5]", "[:w x 0]", "[:r x 0]"});
  EXPECT_EQ(anomalies_in(text, "PL-SS", {"0"}), "");
  EXPECT_EQ(anomalies_in(text, "PL-SS", {std::nullopt}), "");
  EXPECT_EQ(anomalies_in(text + in_sequence({"[:r x 5]"}), "PL-SS", {"0"}), "G-single-realtime");
  EXPECT_EQ(anomalies_in(in_sequence({"![:w x 0]", "[:r x 0]"}), "PL-SS", {"0"}), "");
  EXPECT_TRUE(
      anomalies_in(in_sequence({"[:w x 5]", "[:r x 0]", "[:w x 0]"}), "PL-SS", {"0"}).ends_with("their source"));
}

TEST(Transactions, CompletionsAloneSayNothingOfRealTime) {
  const std::string write = "0 :ok :txn [[:r y nil] [:w x 1]]\n";
  EXPECT_EQ(anomalies_in(write + "1 :ok :txn [[:r x nil] [:w y 1]]"), "G2-item");
  EXPECT_EQ(anomalies_in(write + "1 :ok :txn [[:r x nil]]", "serializable"), "");
  EXPECT_TRUE(anomalies_in(write + "1 :ok :txn [[:r x nil]]").ends_with("no :invoke"));
}

TEST(Transactions, ASerialHistorySavedClientByClientIsSerializable) {
  Rng random(3);
  std::array<std::ostringstream, 12> logs;
  std::vector<std::string> store(300, "nil");
  for (int value = 0; value < 30'000;) {
    const std::size_t client = random.below(logs.size());
    logs[client] << client << " :ok :txn [";
    for (std::size_t steps = 1 + random.below(5); steps > 0; --steps, ++value) {
      const std::size_t key = random.below(store.size());
      const bool writes = random.below(2) == 0;
      if (writes) store[key] = std::to_string(value);
      logs[client] << (writes ? "[:w " : "[:r ") << key << ' ' << store[key] << ']';
    }
    logs[client] << "]\n";
  }
  std::string joined;
  for (const std::ostringstream& log : logs) joined += log.str();
  EXPECT_EQ(anomalies_in(joined, "serializable"), "");
}

TEST(Transactions, JsonIsReadInOrderOfTime) {
  EXPECT_EQ(anomalies_in(R"([{"process":0,"type":"invoke","value":[["r","x",null]],"time":3},
    {"process":0,"type":"ok","value":[["r","\u0078",[]]],"time":4}, {"process":"nemesis","type":"info"},
    {"process":1,"type":"invoke","value":[["append","x",1]],"time":1},
    {"process":1,"type":"ok","value":[["append","x",1]],"time":2.5}])"),
            "G-single-realtime");
}

TEST(Transactions, WhatCannotBeCheckedIsRefusedWithItsLine) {
  const std::pair<std::string, const char*> cases[] = {
      {in_sequence({"[:w x 1]", "[:w x 1]"}), "h: line 4: expected each value"},
      {in_sequence({"[:w x 1]", "[:append y 1]"}), "h: line 3: expected a step on a register"},
      {in_sequence({"[:append x 1]", "[:r x #{1}]"}), "h: line 4: expected a step on a list"},
      {in_sequence({"[:w x nil]"}), "h: line 1: expected a write of a value"},
      {in_sequence({"[:poll]"}), "h: line 1: expected [:r key value]"},
      {"1 :invoke :txn []\n0 :ok :txn []", "h: line 2: expected an :invoke"},
      {"0 :ok :txn []\n0 :invoke :txn []", "h: line 2: expected no :invoke"},
      {"0 :invoke :txn []\n1 :invoke :read nil", "h: line 2: expected a transaction"},
      {"0 :invoke :txn [[:w x 1]]\n0 :ok :txn [[:w x 2]]", "h: line 2: expected the steps"}};
  for (const auto& [text, error] : cases) EXPECT_TRUE(anomalies_in(text).starts_with(error)) << anomalies_in(text);
  EXPECT_FALSE(parse_transactions("0 :invoke :read nil", "h"));
}

// A store that at times reads old snapshots, mixes them, or exposes what it should not.
History random_transactions(Rng& random, bool has_lists) {
  using State = std::array<std::vector<int>, 3>;
  History history;
  history.has_lists = has_lists;
  std::vector<State> states(1);
  const auto some_state = [&] { return states[random.below(states.size())]; };
  const std::size_t keys = 2 + random.below(2);
  int value = 0;
  for (std::uint64_t left = 3 + random.below(5), time = 0; left > 0; --left, time += 2) {
    Transaction& transaction = history.transactions.emplace_back();
    transaction.status = random.below(8) != 0 ? Status::kCommitted : static_cast<Status>(1 + random.below(2));
    transaction.invoked = time + random.below(6);
    transaction.completed = transaction.invoked + random.below(8);
    transaction.session = history.sessions.id_of(std::to_string(random.below(6)));
    State next = states.back();
    State view = random.below(2) == 0 ? next : some_state();
    for (std::size_t steps = 1 + random.below(4); steps > 0; --steps) {
      const std::size_t key = random.below(keys);
      const bool writes = random.below(2) == 0;
      history.add_step(transaction, writes, std::to_string(key));
      if (random.below(8) == 0) view[key] = some_state()[key];
      if (random.below(50) == 0) std::ranges::reverse(view[key]);
      if (random.below(50) == 0) states.push_back(view);
      if (writes) view[key].push_back(next[key].emplace_back(++value));
      for (const int& one : view[key])
        if ((has_lists && !writes) || &one == &view[key].back()) history.add_value(std::to_string(one));
    }
    if (transaction.status == Status::kCommitted || random.below(2) == 0) states.push_back(next);
  }
  std::ranges::stable_sort(history.transactions, {}, &Transaction::invoked);
  return history;
}

TEST(Transactions, SmallHistoriesAgreeWithExhaustiveExecution) {
  constexpr int kHistories = 4000;
  Rng random = Rng::stream(1, 0);
  std::map<std::string, int> valid;
  int searched = 0;
  for (int round = 0; round < kHistories; ++round) {
    const History history = random_transactions(random, round % 2 == 0);
    for (const char* name :
         {"read-committed", "cursor-stability", "strong-read-committed", "monotonic-atomic-view", "read-atomic",
          "snapshot-isolation", "strong-session-snapshot-isolation", "strong-snapshot-isolation", "serializable",
          "strong-session-serializable", "strict-serializable"}) {
      const Result result = check_history(history, *find_model(name));
      const bool is_valid = ExecutionOracle(history, *find_model(name)).accepts();
      ASSERT_EQ(result.verdict, is_valid ? Verdict::kHolds : Verdict::kViolated) << name << ' ' << round << result.note;
      valid[name] += is_valid ? 1 : 0;
      for (const Anomaly& anomaly : result.anomalies) {
        searched += anomaly.cycles.size() > 2 ? 1 : 0;
        for (const Cycle& cycle : anomaly.cycles)
          for (std::size_t at = 0; at < cycle.size(); ++at)
            ASSERT_EQ(cycle[at].to, cycle[(at + 1) % cycle.size()].from);
      }
    }
  }
  EXPECT_GT(searched, 0);
  for (const auto& [name, count] : valid) EXPECT_TRUE(count > 200 && count < kHistories - 200) << name;
}

}  // namespace
}  // namespace parley::txn
