// Pairs the events of Jepsen's set and mutex workloads.
#include <algorithm>
#include <array>
#include <map>

#include "checker/history/files/jepsen_event.hpp"
#include "checker/history/objects/objects.hpp"

namespace parley::objects {
namespace {

using history::Edn;
using history::JepsenEvent;

std::optional<Operation::Function> function_of(const JepsenEvent& event) {
  constexpr std::array kNames{":add", ":read", ":acquire", ":release"};
  for (std::size_t index = 0; index < kNames.size(); ++index)
    if (event.function.is(kNames[index])) return static_cast<Operation::Function>(index);
  return std::nullopt;
}

class ObjectReader {
 public:
  ObjectReader(std::string_view file, bool is_of_lock) : file_(file) { found_.is_of_lock = is_of_lock; }

  HistoryFile read(std::string_view text) {
    found_.other_lines = history::scan_events(text, file_, [this](JepsenEvent& event) { return take(event), true; });
    const std::vector<std::uint64_t> moments = history::moments_of(times_, file_);
    for (Operation& operation : found_.operations) {
      operation.invoked = moments[operation.invoked];
      operation.returned = moments[operation.returned];
    }
    return std::move(found_);
  }

 private:
  struct Process {
    std::uint32_t number = 0;
    std::optional<std::size_t> open = {};
  };

  void take(const JepsenEvent& event) {
    if (event.process.is(":nemesis")) return void(++found_.nemesis_events);
    history::require_increasing_index(event, last_index_, file_);
    const std::optional<Operation::Function> function = function_of(event);
    if (!function || (*function >= Operation::Function::kAcquire) != found_.is_of_lock)
      event.fail(file_, found_.is_of_lock ? "expected :acquire or :release" : "expected :add or :read");
    // A pair may be a key with a value, and independent objects would be mistaken for one.
    if (!event.key.is("nil") || (event.type.is(":invoke") && event.value.is_pair()))
      event.fail(file_, "expected one set or lock, found a key; split the history by key");
    const std::string name = canonical_text(event.process);
    Process& process =
        processes_.try_emplace(name, Process{static_cast<std::uint32_t>(processes_.size())}).first->second;
    if (event.type.is(":invoke")) {
      if (process.open) event.fail(file_, "expected this process to complete its operation");
      process.open = found_.operations.size();
      found_.operations.push_back({*function, name, event.line, times_.size()});
      invoke(event, found_.operations.back());
    } else {
      if (!process.open || found_.operations[*process.open].function != *function)
        event.fail(file_, "expected an :invoke of this operation before it");
      complete(event, found_.operations[*std::exchange(process.open, std::nullopt)]);
    }
    times_.push_back(event.time_by(process.number));
  }

  void invoke(const JepsenEvent& event, Operation& operation) {
    const std::string value = canonical_text(event.value);
    if (operation.function == Operation::Function::kAdd) operation.elements = {value};
    if (operation.function == Operation::Function::kAcquire && std::exchange(lock_, value).value_or(value) != value)
      event.fail(file_, "expected the same :value in each :acquire; split a history of several locks");
  }

  void complete(const JepsenEvent& event, Operation& operation) const {
    if (event.type.is(":info")) return;
    if (!event.type.is(":ok") && !event.type.is(":fail"))
      event.fail(file_, "expected the type :invoke, :ok, :fail or :info");
    operation.returned = times_.size();
    operation.outcome = event.type.is(":ok") ? Operation::Outcome::kOk : Operation::Outcome::kFailed;
    if (event.type.is(":ok") && operation.function == Operation::Function::kAdd && !event.value.is("nil") &&
        !operation.elements.contains(canonical_text(event.value)))
      event.fail(file_, "expected the value of the invocation on line " + std::to_string(operation.line));
    if (!event.type.is(":ok") || operation.function != Operation::Function::kRead) return;
    if (event.value.kind != Edn::Kind::kSequence && event.value.kind != Edn::Kind::kSet && !event.value.is("nil"))
      event.fail(file_, "expected a read of a set to return a collection; counters are not checked");
    for (const Edn& element : event.value.items) operation.elements.insert(canonical_text(element));
  }

  std::string_view file_;
  HistoryFile found_;
  std::vector<history::EventTime> times_;
  std::map<std::string, Process> processes_;
  std::optional<std::string> lock_;
  std::uint64_t last_index_ = 0;
};

}  // namespace

std::optional<HistoryFile> parse_objects(std::string_view text, std::string_view file) {
  std::optional<Operation::Function> first;
  history::scan_events(text, file, [&](JepsenEvent& event) {
    if (event.process.is(":nemesis") || event.is_read()) return true;
    first = function_of(event);
    return false;
  });
  if (!first) return std::nullopt;
  return ObjectReader(file, *first != Operation::Function::kAdd).read(text);
}

}  // namespace parley::objects
