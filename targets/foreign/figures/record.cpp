#include "targets/foreign/figures/record.hpp"

#include "net/foreign/json_scan.hpp"
#include "support/replace.hpp"

namespace parley::foreign {

void RunRecord::ask(Microseconds now, std::uint32_t client, const Request& request) {
  if (is_full()) return;
  end = now;
  events.push_back(open_[request.id] = calls.size());
  calls.push_back({request, client, now});
  bytes_ += sizeof(RecordedCall) + (request.argument ? request.argument->size() : 0);
}

void RunRecord::answer(Microseconds now, std::int64_t id, const Reply& reply) {
  const auto open = open_.extract(id);
  if (open.empty() || is_full()) return;
  events.push_back(open.mapped());
  RecordedCall& call = calls[open.mapped()];
  call.answered = end = now;
  const bool is_error = !string_of(reply.type).value_or("").ends_with("_ok");
  const bool finds_nothing = is_error && reply.code == "20" && call.request.function == Function::read && has_registers;
  if (!is_error || finds_nothing) {
    call.completion = Completion::kOk;
    call.result = finds_nothing ? "null" : reply.result;
  } else {
    if (is_definite_error(integer_of(reply.code).value_or(0))) call.completion = Completion::kFail;
    call.result = reply.code;
  }
  bytes_ += call.result.size();
}

void RunRecord::note_fault(Microseconds now, const FaultEvent& event, const Roster& roster) {
  if (!event.begins) {
    faults[lasting_.at(event.kind)].until = now;
    return;
  }
  lasting_[event.kind] = faults.size();
  faults.push_back({describe(event, roster), now});
  replace_all(faults.back().text, " begins:", ":");
}

}  // namespace parley::foreign
