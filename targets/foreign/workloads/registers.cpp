#include "targets/foreign/workloads/registers.hpp"

#include <fmt/format.h>

#include "checker/history/violation.hpp"
#include "net/foreign/json_scan.hpp"

namespace parley::foreign {
namespace {

using history::KvOperation;

history::CheckOptions bounded_search() {
  history::CheckOptions options;
  options.limits.max_steps = 5'000'000;
  return options;
}

std::string describe_operation(const KvOperation& operation) {
  std::string text = "read";
  if (operation.function == history::Function::kWrite) text = "write " + operation.value;
  if (operation.function == history::Function::kCas) text = "cas " + operation.expected + " to " + operation.value;
  if (operation.outcome == history::Outcome::kPending)
    return fmt::format("[{}, ...] c{} {}: no definite reply", operation.invoked, operation.client, text);
  std::string outcome = operation.outcome == history::Outcome::kOk ? "ok" : "refused";
  if (operation.outcome == history::Outcome::kMismatch) outcome = "the value differs";
  if (operation.observed) outcome = operation.observed->empty() ? "no such key" : excerpt(*operation.observed, 40);
  return fmt::format("[{}, {}] c{} {}: {}", operation.invoked, operation.returned, operation.client, text, outcome);
}

}  // namespace

KvOperation invocation_of(const Request& request, std::uint32_t client, std::uint64_t time) {
  KvOperation operation;
  operation.client = client;
  operation.invoked = time;
  if (request.function == Function::read) return operation;
  operation.function = request.function == Function::cas ? history::Function::kCas : history::Function::kWrite;
  operation.value = std::to_string(request.written());
  if (request.function == Function::cas) operation.expected = std::to_string(request.operand);
  return operation;
}

// Errors 20 and 22 report what the node found, so they are checked like reads.
bool record_response(KvOperation& operation, std::optional<std::int64_t> error, std::string_view result,
                     std::uint64_t time) {
  constexpr std::int64_t kNoKey = 20;
  constexpr std::int64_t kPreconditionFailed = 22;
  const bool reads = operation.function == history::Function::kRead;
  const bool compares = operation.function == history::Function::kCas;
  operation.returned = time;
  operation.outcome = error ? history::Outcome::kFailed : history::Outcome::kOk;
  if (!error && reads) operation.observed = result == "null" ? "" : canonical(result);
  if (error == kNoKey && (reads || compares)) operation.observed = "";
  if (error == kNoKey && reads) operation.outcome = history::Outcome::kOk;
  if (compares && (operation.observed || error == kPreconditionFailed)) operation.outcome = history::Outcome::kMismatch;
  return operation.outcome != history::Outcome::kFailed;
}

Verdict check_register(const history::KvHistory& operations) {
  return history::check_key(history::split_by_key(operations).front(), bounded_search());
}

history::KvHistory violating_operations(const history::KvHistory& operations) {
  if (check_register(operations) != Verdict::kViolated) return {};
  return history::minimize_violation(history::split_by_key(operations).front(), bounded_search()).operations;
}

std::vector<std::string> explain_registers(const std::map<std::int64_t, history::KvHistory>& registers) {
  for (const auto& [key, operations] : registers) {
    const history::KvHistory proof = violating_operations(operations);
    if (proof.empty()) continue;
    std::vector<std::string> lines{
        fmt::format("no order explains these operations on key {} [invoked, returned]:", key)};
    for (const KvOperation& operation : proof) lines.push_back("  " + describe_operation(operation));
    return lines;
  }
  return {};
}

}  // namespace parley::foreign
