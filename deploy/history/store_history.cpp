#include "deploy/history/store_history.hpp"

#include <fstream>
#include <set>

#include "checker/history/files/history_file.hpp"
#include "checker/history/violation.hpp"
#include "support/error.hpp"
#include "support/privacy.hpp"

namespace parley::deploy {
namespace {

history::KvOperation to_operation(store::Exchange exchange) {
  problems::TextOperation& text = exchange.request.text;
  history::KvOperation operation{.client = exchange.client,
                                 .key = std::move(text.name),
                                 .value = std::move(text.value),
                                 .expected = std::move(text.expected),
                                 .invoked = exchange.asked};
  if (exchange.request.call == store::Call::kPut) operation.function = history::Function::kWrite;
  if (exchange.request.call == store::Call::kCompareAndSet) operation.function = history::Function::kCas;
  if (!exchange.answer) return operation;
  operation.outcome = exchange.answer->done ? history::Outcome::kOk : history::Outcome::kMismatch;
  operation.observed = std::move(exchange.answer->text);
  operation.returned = exchange.answered;
  return operation;
}

[[noreturn]] void fail_to_write(const std::filesystem::path& path) {
  throw EnvironmentError("cannot write " + path.string() + ": check that its folder exists and has room");
}

}  // namespace

void require_writable(const std::filesystem::path& path) {
  if (!std::ofstream(path, std::ios::binary | std::ios::app)) fail_to_write(path);
}

void write_history(const StoreHistory& history, const std::filesystem::path& path) {
  std::ofstream out = support::open_output(path);
  for (const store::Exchange& exchange : history) out << history::to_json_line(to_operation(exchange));
  out.flush();
  if (!out) fail_to_write(path);
}

history::KvHistory to_kv_history(StoreHistory exchanges) {
  history::KvHistory operations;
  operations.reserve(exchanges.size());
  for (store::Exchange& exchange : exchanges) operations.push_back(to_operation(std::move(exchange)));
  return operations;
}

PropertyVerdict linearizability_verdict(const history::KvVerdict& found, const history::CheckOptions& options) {
  PropertyVerdict verdict{"linearizability", found.verdict};
  if (!found.untested.empty())
    return experiment::unknown_verdict(verdict.property, experiment::VerdictReason::kNeverTested,
                                       "never tested: " + std::string(found.untested));
  if (found.verdict == Verdict::kHolds) return verdict;
  const std::string& key = found.operations.front()->key;
  const std::string about = key.empty() ? "" : " about " + history::printable_value(key);
  if (found.verdict == Verdict::kViolated) {
    verdict.note = "no order explains the answers" + about;
  } else if (options.limits.is_stopped()) {
    verdict.note = "stopped before the check finished";
  } else {
    verdict.note = "the search" + about + " reached its memory limit; see parley check --max-memory";
  }
  return verdict;
}

StoreHistory with_empty_start(const StoreHistory& history) {
  std::set<std::string> keys;
  StoreHistory whole;
  for (const store::Exchange& exchange : history)
    if (const std::string& key = exchange.request.text.name; keys.insert(key).second)
      whole.push_back({0, {store::Call::kPut, {key, {}, {}}}, store::Answer{true, 0, {}}, 0, 0});
  whole.insert(whole.end(), history.begin(), history.end());
  return whole;
}

}  // namespace parley::deploy
