#include "checker/history/files/history_file.hpp"

#include <array>

#include "checker/history/files/jepsen.hpp"
#include "checker/history/files/jepsen_event.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/place.hpp"
#include "support/text_file.hpp"

namespace parley::history {
namespace {

void read_response(const support::Place& line, KvOperation& operation) {
  operation.returned = line.require("answered").whole(operation.invoked);
  const Outcome not_done = operation.function == Function::kCas ? Outcome::kMismatch : Outcome::kFailed;
  operation.outcome = line.require("done").flag() ? Outcome::kOk : not_done;
  if (operation.outcome == Outcome::kFailed) {
    if (line.has("holds"))
      line.fail_at("holds", "expected no value from a refused request; remove \"holds\" if the request had no effect");
  } else if (operation.function == Function::kRead || line.has("holds")) {
    operation.observed = line.require("holds").text();
  }
}

KvOperation read_json_operation(const support::Place& line) {
  line.only({"client", "call", "key", "value", "expected", "asked", "answered", "done", "holds"});
  KvOperation operation;
  operation.client = static_cast<std::uint32_t>(line.require("client").whole(0, ~std::uint32_t{0}));
  operation.function = static_cast<Function>(line.require("call").one_of({"put", "get", "cas", "append"}));
  operation.key = line.require("key").text();
  if (operation.function != Function::kRead) operation.value = line.require("value").text();
  if (operation.function == Function::kCas) operation.expected = line.require("expected").text();
  operation.invoked = line.require("asked").whole(0);
  // A writer may give an unanswered request the default values, false and "".
  const bool has_value = line.has("holds") && (!line.has("done") || !line.require("holds").text().empty());
  const bool has_result = has_value || (line.has("done") && line.require("done").flag());
  if (line.has("answered") || has_result) read_response(line, operation);
  return operation;
}

HistoryFile parse_json_lines(std::string_view text, std::string_view file) {
  HistoryFile history;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = support::take_line(text);
    if (support::trim(line).empty()) continue;
    const std::string name = std::string(file) + ": line " + std::to_string(number);
    const nlohmann::json object = support::parse_json(line, name);
    history.operations.push_back(read_json_operation(support::Place(object, name)));
    history.operations.back().line = number;
  }
  return history;
}

// Null for Parley's own JSON lines.
EventScanner* scanner_for(std::string_view text) {
  std::string_view start = support::trim(text);
  // A log line may begin with a bracket too, but no map or comment follows it.
  if (start.starts_with('[') || start.starts_with('(')) start = support::trim(start.substr(1));
  if (start.starts_with('{') && support::trim(start.substr(1)).starts_with('"'))
    return is_jepsen_json(support::trim(text)) ? &scan_json_events : nullptr;
  const bool is_tag = start.starts_with('#') && !start.starts_with("# ");
  if (start.starts_with('{') || start.starts_with(';') || is_tag) return &scan_edn_events;
  return &scan_log_events;
}

}  // namespace

std::size_t scan_events(std::string_view text, std::string_view file, EventSink take) {
  EventScanner* const scan = scanner_for(text);
  return scan == nullptr ? 0 : scan(text, file, take);
}

HistoryFile parse_history(std::string_view text, std::string_view file) {
  EventScanner* const scan = scanner_for(text);
  HistoryFile history = scan == nullptr ? parse_json_lines(text, file) : pair_events(*scan, text, file);
  if (history.operations.empty())
    throw InputError(file, "", "expected operations as Jepsen EDN or JSON, a Jepsen log or JSON lines, found none");
  return history;
}

HistoryFile read_history_file(const std::filesystem::path& path) {
  return parse_history(support::read_text_file(path, kMaxHistoryMib), path.string());
}

std::string to_json_line(const KvOperation& operation) {
  constexpr std::array<const char*, 4> kCallNames{"put", "get", "cas", "append"};
  nlohmann::json object;
  object["client"] = operation.client;
  object["call"] = kCallNames.at(static_cast<std::size_t>(operation.function));
  object["key"] = operation.key;
  object["asked"] = operation.invoked;
  if (operation.function != Function::kRead) object["value"] = operation.value;
  if (operation.function == Function::kCas) object["expected"] = operation.expected;
  if (operation.outcome != Outcome::kPending) {
    object["answered"] = operation.returned;
    object["done"] = operation.outcome == Outcome::kOk;
  }
  if (operation.observed) object["holds"] = *operation.observed;
  return support::write_json(object) + '\n';
}

std::string to_json_lines(const KvHistory& history) {
  std::string text;
  for (const KvOperation& operation : history)
    if (operation.outcome != Outcome::kFailed) text += to_json_line(operation);
  return text;
}

}  // namespace parley::history
