#include "targets/foreign/workloads/transactions.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <set>

#include "net/foreign/json_scan.hpp"

namespace parley::foreign {
namespace {

std::optional<TransactionStep> parse_step(std::string_view text, bool has_lists) {
  std::vector<std::string_view> parts;
  if (!for_each_element(text, [&](std::string_view part) { parts.push_back(part); }) || parts.size() != 3) return {};
  const std::optional<std::string> action = string_of(parts[0]);
  const std::optional<std::int64_t> key = integer_of(parts[1]);
  if (!key || (action != "r" && action != (has_lists ? "append" : "w"))) return {};
  TransactionStep step{action != "r", *key};
  const auto add = [&](std::string_view value) { step.values.push_back(canonical(value)); };
  if (parts[2] == "null") return step;
  if (has_lists && !step.writes) return for_each_element(parts[2], add) ? std::optional(step) : std::nullopt;
  add(parts[2]);
  return step;
}

// Empty if any is malformed.
std::vector<TransactionStep> parse_steps(std::string_view text, bool has_lists) {
  std::vector<TransactionStep> steps;
  bool is_valid = true;
  for_each_element(text, [&](std::string_view element) {
    std::optional<TransactionStep> step = parse_step(element, has_lists);
    is_valid = is_valid && step.has_value();
    if (step) steps.push_back(*std::move(step));
  });
  if (!is_valid) steps.clear();
  return steps;
}

}  // namespace

// Values begin at 1, so a node that reads an absent key as 0 is not taken to have read a write.
std::string draw_transaction(const Instance& instance, std::int64_t id, std::int64_t first_key, Choices& choices) {
  const Settings& settings = instance.settings;
  const char* const write = instance.workload == Workload::kListAppend ? "append" : "w";
  std::int64_t value = id * settings.max_txn_length;
  std::string steps;
  for (std::uint64_t left = 1 + choices.choose(settings.max_txn_length); left > 0; --left) {
    const std::int64_t key = first_key + static_cast<std::int64_t>(choices.choose(settings.key_count));
    steps += steps.empty() ? '[' : ',';
    steps += choices.choose(2) == 0 ? fmt::format(R"(["{}",{},{}])", write, key, ++value)
                                    : fmt::format(R"(["r",{},null])", key);
  }
  return steps + ']';
}

// A session ends when its client gives up on a request or turns to another node, which Maelstrom's never do.
std::size_t TransactionLog::invoke(const Roster& roster, ProcessId client, const Request& request, std::uint64_t time) {
  std::string session =
      fmt::format("{} at {}, session {}", roster.name_of(client), roster.node_name(request.node), request.id);
  if (const auto previous = latest.find(client.value); previous != latest.end())
    if (const RecordedTransaction& last = all[previous->second];
        last.node == request.node && last.status != txn::Status::kUnknown)
      session = last.session;
  all.push_back({request.id, request.node, std::move(session), parse_steps(*request.argument, has_lists), time});
  return latest[client.value] = all.size() - 1;
}

std::string TransactionLog::commit(std::size_t place, std::string_view result, std::uint64_t time) {
  RecordedTransaction& transaction = all[place];
  std::vector<TransactionStep> steps = parse_steps(result, has_lists);
  const auto is_same = [](const TransactionStep& a, const TransactionStep& b) {
    return a.writes == b.writes && a.key == b.key && (!a.writes || a.values == b.values);
  };
  if (!std::ranges::equal(steps, transaction.steps, is_same))
    return fmt::format("expected the request's steps, with a {} or null in each read", has_lists ? "list" : "value");
  transaction.steps = std::move(steps);
  transaction.completed = time;
  transaction.status = txn::Status::kCommitted;
  ++unchecked;
  return {};
}

void TransactionLog::abort(std::size_t place) {
  all[place].status = txn::Status::kAborted;
  ++unchecked;
}

bool TransactionLog::reads_from_another(std::string_view result) const {
  const std::vector<TransactionStep> steps = parse_steps(result, has_lists);
  const auto has_source = [&](const TransactionStep& read) {
    const auto is_source = [&](const TransactionStep& step) {
      return step.writes && step.key == read.key && !step.values.empty() && step.values[0] == read.values[0];
    };
    if (read.values.empty() || std::ranges::any_of(steps, is_source)) return false;
    return !ignores_unwritten_reads || std::any_of(all.rbegin(), all.rend(), [&](const RecordedTransaction& other) {
      return std::ranges::any_of(other.steps, is_source);
    });
  };
  return std::ranges::any_of(steps, has_source);
}

bool TransactionLog::are_nodes_isolated() const {
  std::map<std::string_view, std::uint32_t> nodes;  // where each value appeared
  std::set<std::uint32_t> writers;
  for (const RecordedTransaction& transaction : all)
    for (const TransactionStep& step : transaction.steps) {
      if (step.writes && transaction.status == txn::Status::kCommitted) writers.insert(transaction.node);
      for (const std::string& value : step.values)
        if (nodes.try_emplace(value, transaction.node).first->second != transaction.node) return false;
    }
  return writers.size() > 1;
}

txn::History TransactionLog::history() const {
  txn::History recorded;
  recorded.has_lists = has_lists;
  for (const RecordedTransaction& one : all) {
    recorded.transactions.push_back({one.status, recorded.sessions.id_of(one.session), 0, 0, one.invoked, one.completed,
                                     static_cast<std::uint64_t>(one.id)});
    for (const TransactionStep& step : one.steps) {
      recorded.add_step(recorded.transactions.back(), step.writes, std::to_string(step.key));
      for (const std::string& value : step.values) recorded.add_value(value);
    }
  }
  return recorded;
}

txn::Result TransactionLog::check(const txn::History& recorded) const {
  txn::Result worst;
  for (const std::string& name : models) {
    const txn::Model& model = *txn::find_model(name);
    txn::Result result = txn::check_history(recorded, model, {"", ignores_unwritten_reads});
    result.note = fmt::format("{}: {}", model.name, result.note);
    if (result.verdict == Verdict::kViolated) return result;
    if (result.verdict == Verdict::kUnknown) worst = std::move(result);
  }
  return worst;
}

std::vector<std::string> TransactionLog::explain() const {
  const txn::History recorded = history();
  const txn::Result result = check(recorded);
  std::vector<std::string> lines{"the transactions violate " + result.note};
  for (const txn::Anomaly& anomaly : result.anomalies) {
    std::ranges::move(txn::lines_of(recorded, anomaly), std::back_inserter(lines));
    if (anomaly.name == "unwritten-read")
      lines.emplace_back("  An absent key must read as null. --ignore-unwritten-reads checks only the other reads.");
  }
  return lines;
}

}  // namespace parley::foreign
