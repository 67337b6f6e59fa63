#include "targets/foreign/figures/history_edn.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "net/foreign/json_scan.hpp"
#include "support/replace.hpp"

namespace parley::foreign {
namespace {

std::string json_as_edn(std::string_view value) {
  if (value.empty() || value == "null") return "nil";
  std::string parts;
  const auto add = [&](std::string_view part) { parts.append(parts.empty() ? "" : " ") += json_as_edn(part); };
  if (value.front() == '[' && for_each_element(value, add)) return '[' + parts + ']';
  if (value.front() != '{') return canonical(value);
  for_each_member(value, [&](std::string_view name, std::string_view part) {
    add(json_string(name));
    add(part);
  });
  return '{' + parts + '}';
}

// `result` is empty unless the request has succeeded.
std::string event_value(const Instance& instance, const Request& request, std::string_view result) {
  std::string value = json_as_edn(result.empty() && request.argument ? *request.argument : result);
  switch (request.function) {
    case Function::echo:
      return result.empty() ? json_string(echo_text(request)) : value;
    case Function::add:
      return std::to_string(instance.has_sets() ? request.id : request.operand);
    case Function::write:
      return fmt::format("[{} {}]", request.key, request.written());
    case Function::cas:
      return fmt::format("[{} [{} {}]]", request.key, request.operand, request.written());
    case Function::send:
      return fmt::format("[\"{}\" [{} {}]]", request.key, value, request.id);
    case Function::txn:
      for (const std::string action : {"r", "w", "append"}) replace_all(value, "[\"" + action + '"', "[:" + action);
      return value;
    default:
      return instance.workload == Workload::kLinKv ? fmt::format("[{} {}]", request.key, value) : value;
  }
}

class HistoryWriter {
 public:
  HistoryWriter(const RunRecord& record, const Instance& instance)
      : record_(record), instance_(instance), sessions_(instance.roster.clients) {
    for (const FaultSpan& fault : record.faults) {
      faults_.emplace(fault.from, ":start, :value " + json_string(fault.text));
      faults_.emplace(fault.until, ":stop, :value " + json_string(fault.text));
    }
  }

  std::string write() {
    for (const std::size_t place : record_.events) place == processes_.size() ? invoke(place) : complete(place);
    return std::move(text_);
  }

 private:
  struct Session {
    std::size_t process = SIZE_MAX;
    std::uint32_t node = 0;
    bool may_go_on = false;
  };

  // A Jepsen process stays with one node, and never asks again while its last request may still take effect.
  void invoke(std::size_t place) {
    const RecordedCall& call = record_.calls[place];
    Session& session = sessions_[call.client];
    const bool goes_on = session.may_go_on && session.node == call.request.node;
    session = {goes_on ? session.process : next_process_++, call.request.node};
    processes_.push_back(session.process);
    add_event(place, call.asked, "invoke", event_value(instance_, call.request, {}));
  }

  void complete(std::size_t place) {
    const RecordedCall& call = record_.calls[place];
    Session& session = sessions_[call.client];
    if (session.process == processes_[place]) session.may_go_on = call.completion != Completion::kInfo;
    add_event(place, *call.answered, kCompletionNames.at(static_cast<std::size_t>(call.completion)),
              call.completion == Completion::kOk
                  ? event_value(instance_, call.request, call.result)
                  : event_value(instance_, call.request, {}) + ", :error " + json_as_edn(call.result));
  }

  void add_event(std::size_t place, Microseconds time, std::string_view type, const std::string& value) {
    for (auto fault = faults_.begin(); fault != faults_.end() && fault->first <= time; fault = faults_.erase(fault))
      text_ += fmt::format("{{:index {}, :time {}, :type :info, :process :nemesis, :f {}}}\n", index_++,
                           1000 * fault->first, fault->second);
    const RecordedCall& call = record_.calls[place];
    text_ += fmt::format(
        "{{:index {}, :time {}, :type :{}, :process {}, :f :{}, :value {}, :client \"c{}\", :node \"{}\"}}\n", index_++,
        1000 * time, type, processes_[place], type_of(instance_.workload, call.request.function), value,
        call.client + 1, instance_.roster.node_name(call.request.node));
  }

  const RunRecord& record_;
  const Instance& instance_;
  std::vector<Session> sessions_;       // by client
  std::vector<std::size_t> processes_;  // by call
  std::multimap<Microseconds, std::string> faults_;
  std::size_t next_process_ = 0;
  std::size_t index_ = 0;
  std::string text_;
};

}  // namespace

std::string history_edn(const RunRecord& record, const Instance& instance) {
  return HistoryWriter(record, instance).write();
}

}  // namespace parley::foreign
