#include "targets/foreign/real_time/journal.hpp"

namespace parley::foreign {

void Journal::add(Entry entry) {
  bytes_ += sizeof entry + entry.message.body.size();
  entries_.push_back(std::move(entry));
}

std::size_t Journal::send(Microseconds now, ProcessId from, ProcessId to, const Message& message) {
  if (!is_full()) add({now, std::nullopt, from, to, 0, message});
  return entries_.size() - 1;
}

void Journal::deliver(Microseconds now, std::size_t sent) {
  if (!is_full()) add({now, world::EventKind::kDeliver, entries_[sent].to, {}, sent, {}});
}

void Journal::note(Microseconds now, ProcessId who, world::EventKind kind, std::string text) {
  if (!is_full()) add({now, kind, who, {}, 0, {std::move(text), {}, {}}});
}

std::vector<world::TraceStep> Journal::steps(const Roster& roster) const {
  std::vector<world::TraceStep> all;
  std::vector<std::uint32_t> next_sequence(roster.services().value + 1);
  std::vector<std::uint32_t> sequences(entries_.size());
  for (std::size_t index = 0; index < entries_.size(); ++index) {
    const Entry& entry = entries_[index];
    if (entry.kind || all.empty() || all.back().process != entry.process.value) {
      world::TraceStep& step = all.emplace_back();
      step.tick = entry.at / 1000;
      step.process = entry.process.value;
      step.kind = entry.kind.value_or(world::EventKind::kTimer);
      step.text = entry.kind ? entry.message.body : "sends";
      if (step.kind == world::EventKind::kTimer) step.timer = "00";  // the format requires some bytes
    }
    world::TraceStep& step = all.back();
    if (!entry.kind) {
      sequences[index] = next_sequence[entry.process.value]++;
      step.sends.push_back({sequences[index], std::vector{entry.to.value}, to_text(entry.message)});
    } else if (entry.kind == world::EventKind::kDeliver) {
      step.from = entries_[entry.sent].process.value;
      step.sequence = sequences[entry.sent];
      step.text = to_text(entries_[entry.sent].message);
    }
  }
  return all;
}

}  // namespace parley::foreign
