#include "experiment/traces/causality.hpp"

#include <map>

namespace parley::traces {

std::size_t step_count(const world::Trace& trace) {
  return trace.steps.size() + (trace.failure ? 1 : 0);
}

const world::TraceStep& step_at(const world::Trace& trace, std::size_t step) {
  return trace.failure && step == trace.steps.size() ? trace.failure->step : trace.steps.at(step);
}

bool is_of_plain_model(const world::Trace& trace) {
  return trace.experiment.is_object() && trace.experiment.contains("system");
}

Causality::Causality(const world::Trace& trace) : trace_(trace), links_(step_count(trace)) {
  struct Sender {
    std::uint64_t sent = 0;
    std::map<std::uint64_t, std::size_t> steps;  // by the last sequence number that each sent
  };
  std::map<std::uint32_t, Sender> senders;
  std::map<std::uint32_t, std::size_t> latest;
  const bool shares_state = is_of_plain_model(trace);
  for (std::size_t at = 0; at < links_.size(); ++at) {
    const world::TraceStep& step = step_at(trace, at);
    const auto [last, is_first] = latest.try_emplace(shares_state ? 0 : step.process, at);
    if (!is_first) links_[at].previous = std::exchange(last->second, at);
    if (step.kind == world::EventKind::kDeliver) {
      const auto& steps = senders[step.from].steps;
      if (const auto sent = steps.lower_bound(step.sequence); sent != steps.end()) links_[at].sent_at = sent->second;
    }
    Sender& sender = senders[step.process];
    for (const world::TraceSend& send : step.sends) sender.steps[send.sequence] = at;
    sender.sent += step.sends.size() + step.sent;
    if (step.sent > 0) sender.steps[sender.sent - 1] = at;
  }
}

std::optional<std::size_t> Causality::state_before(std::size_t step) const {
  std::optional<std::size_t> before = links_[step].previous;
  while (before && step_at(trace_, *before).kind == world::EventKind::kCrash) before = links_[*before].previous;
  return before;
}

std::vector<Difference> Causality::state_changes(std::size_t step, ValueTable& values, std::size_t width) const {
  const world::TraceStep& now = step_at(trace_, step);
  if (now.kind == world::EventKind::kCrash || now.state_text.empty()) return {};
  const std::optional<std::size_t> before = state_before(step);
  if (!before || step_at(trace_, *before).state_text.empty()) return {};
  const ValueId old = values.add_state(step_at(trace_, *before).state_text);
  return values.compare(old, values.add_state(now.state_text), width);
}

std::vector<bool> Causality::past_of(const std::vector<std::size_t>& steps) const {
  std::vector<bool> past(links_.size());
  for (const std::size_t step : steps) past.at(step) = true;
  for (std::size_t at = links_.size(); at-- > 0;) {
    if (!past[at]) continue;
    for (const std::optional<std::size_t>& cause : {links_[at].previous, links_[at].sent_at})
      if (cause) past[*cause] = true;
  }
  return past;
}

}  // namespace parley::traces
