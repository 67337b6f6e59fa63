#include "protocols/aggregation/secure_sum.hpp"

namespace parley::aggregation {

SecureSum SecureSum::of(SecureSumTask task, const ProcessSet& correct) {
  SecureSum monitor;
  monitor.task = std::move(task);
  monitor.correct = correct;
  if (!monitor.is_promised()) return monitor;
  monitor.task.learners.for_each([&](ProcessId id) {
    if (correct.contains(id)) monitor.outstanding += monitor.task.rounds;
  });
  return monitor;
}

void SecureSum::observe(ProcessId who, const SecureSumOutput& output) {
  std::visit([&](const auto& event) { on(who, event); }, output);
}

PropertySet SecureSum::tested_by(ProcessId, const SecureSumOutput& output) const {
  const auto* sum = std::get_if<SumLearned>(&output);
  if (sum == nullptr) return PropertySet::of(std::holds_alternative<SumOpened>(output) ? kOneSum : kFreshKeys);
  const auto round = rounds.find(sum->round);
  bool is_recomputed = is_promised() && round != rounds.end() && !round->second.learned;
  if (is_recomputed) sum->members.for_each([&](ProcessId id) { is_recomputed &= round->second.inputs.contains(id); });
  return PropertySet::of_if(is_promised(), kAgreement, kCompletion) | PropertySet::of_if(is_recomputed, kExact);
}

// The input of a faulty user is not observed, and it may be part of every sum.
PropertySet SecureSum::untestable() const {
  bool has_faulty = false;
  task.learners.for_each([&](ProcessId id) { has_faulty |= !correct.contains(id); });
  return PropertySet::of_if(has_faulty, kExact);
}

void SecureSum::on(ProcessId who, const InputHidden& event) {
  if (!rounds[event.round].inputs.emplace(who, event.input).second) violations.insert(kFreshKeys);
  if (!keys.emplace(event.key, event.input).second) violations.insert(kFreshKeys);
}

void SecureSum::on(ProcessId, const SumOpened& event) {
  std::optional<ProcessSet>& opened = rounds[event.round].opened;
  if (!opened) opened = event.members;
  if (*opened != event.members || event.members.size() < task.least_members) violations.insert(kOneSum);
}

void SecureSum::on(ProcessId who, const SumLearned& event) {
  const bool is_new = std::exchange(latest[who], event.round) != event.round;  // a restart repeats the last one
  if (is_new && correct.contains(who) && outstanding > 0) --outstanding;
  learned += is_new ? 1 : 0;
  if (!is_promised()) return;
  Round& round = rounds[event.round];
  const std::pair<ProcessSet, std::uint64_t> sum{event.members, fingerprint(event.sum)};
  if (round.learned) {
    if (*round.learned != sum) violations.insert(kAgreement);
    return;
  }
  round.learned = sum;
  if (task.workload.regression) last = {event.members.size(), event.sum};  // rounds come in order
  std::uint64_t expected = 0;
  bool all_known = true;  // what a liar put in is not
  event.members.for_each([&](ProcessId member) {
    const auto input = round.inputs.find(member);
    all_known = all_known && input != round.inputs.end();
    if (all_known) expected = crypto::multiply_add(expected, 1, input->second);
  });
  if (all_known && expected != sum.second) violations.insert(kExact);
}

std::vector<std::pair<std::string_view, double>> SecureSum::measures() const {
  std::vector<std::pair<std::string_view, double>> all{{"learned", static_cast<double>(learned)}};
  if (!task.workload.regression) return all;
  const bool any = last.members > 0;
  const Regression regression{task.workload.length, task.workload.edition};
  all.emplace_back("accuracy", any ? accuracy(regression, mean_of(last.sum, last.members)) : 0);
  all.emplace_back("plain_accuracy", any ? plain_accuracy() : 0);
  return all;
}

double SecureSum::plain_accuracy() const {
  LastSum mean;
  for (const auto& [number, round] : rounds) {
    if (!round.learned) continue;
    LastSum next{round.learned->first.size(), crypto::Elements(task.workload.length, 0)};
    round.learned->first.for_each(
        [&](ProcessId member) { next.sum = crypto::add(next.sum, input_of(task.workload, member, number, mean)); });
    mean = std::move(next);
  }
  return accuracy({task.workload.length, task.workload.edition}, mean_of(mean.sum, mean.members));
}

std::optional<Operation> SecureSum::operation_of(const SecureSumOutput& output) {
  if (const auto* input = std::get_if<InputHidden>(&output)) return Operation{input->round, false};
  if (const auto* sum = std::get_if<SumLearned>(&output)) return Operation{sum->round, true};
  return std::nullopt;
}

}  // namespace parley::aggregation
