#include "verbs/verify/concretize_attempts.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "modules/module.hpp"
#include "protocols/core/random.hpp"

namespace parley::verbs {

namespace {

// Those that the model does not count.
std::vector<ProcessSet> faulty_candidates(std::uint32_t servers, std::uint32_t faulty) {
  ProcessSet first = ProcessSet::first(faulty);
  ProcessSet last;
  for (std::uint32_t id = servers - faulty; id < servers; ++id) last.insert(ProcessId{id});
  if (first == last) return {first};
  return {first, last};
}

// How long an attempt may idle: a little at first, twice as long after every fourth round.
std::size_t idle_in(unsigned round) {
  return std::size_t{8} << std::min(round / 4, 10U);
}

// Which of the two is to be kept.
bool is_better(const concretize::Outcome& a, const concretize::Outcome& b) {
  if (a.found != b.found) return a.found;
  return a.found ? b.violation.empty() && !a.violation.empty() : a.moves > b.moves || b.reason.empty();
}

void add_header(const Experiment& experiment, std::uint64_t seed, const ProcessSet& faulty,
                concretize::Schedule& schedule) {
  world::Trace& trace = schedule.trace;
  trace.protocol = experiment.protocol;
  trace.engine = "verify";
  trace.seed = seed;
  trace.experiment = experiment.document;
  world::set_violation(trace, schedule.outcome.violation,
                       modules::loaded_module(experiment.protocol).table->facts.properties);
  faulty.for_each([&](ProcessId id) { trace.faulty.push_back(id.value); });
}

}  // namespace

concretize::Schedule concretize_by_attempts(const Experiment& experiment, std::uint32_t servers, std::uint32_t faulty,
                                            const concretize::Limits& limits, const Attempt& attempt) {
  constexpr unsigned kMostRounds = 40;
  concretize::Schedule best;
  for (unsigned round = 0; round < kMostRounds && !best.outcome.found && !best.outcome.hopeless; ++round) {
    for (const ProcessSet& candidate : faulty_candidates(servers, std::min(faulty, servers))) {
      if (best.outcome.hopeless || !best.outcome.violation.empty()) break;
      concretize::Limits within = limits;
      within.seed = Rng::stream(limits.seed, round).next();
      within.idle = idle_in(round);
      concretize::Schedule schedule = attempt(candidate, within);
      if (schedule.outcome.found) add_header(experiment, within.seed, candidate, schedule);
      if (is_better(schedule.outcome, best.outcome)) best = std::move(schedule);
    }
    if (std::chrono::steady_clock::now() >= limits.end || (limits.stop && limits.stop())) break;
  }
  return best;
}

}  // namespace parley::verbs
