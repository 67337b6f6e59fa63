#include "explain/code/neighbours.hpp"

#include <algorithm>
#include <ctime>

#include "experiment/interrupt.hpp"
#include "explain/code/neighbour_run.hpp"
#include "support/contain.hpp"

namespace parley::explain {
namespace {

using world::EventKind;

constexpr std::uint64_t kMaxNeighbours = 200;
constexpr std::size_t kMinCompletion = 60;  // steps

// What a neighbour does differently at one step.
enum class Departure : std::uint8_t { kSkip, kMove, kDeliverPending, kEnd, kEndFaults, kCount };

void run_neighbour(const Script& script, std::vector<Cue> cues, std::uint64_t number, NeighbourRun& run) {
  Rng rng(number);
  const auto departure = static_cast<Departure>(number % static_cast<std::uint64_t>(Departure::kCount));
  const std::size_t length = cues.size();
  const std::size_t turn = rng.below(length);
  ProcessSet down;  // at the script's end
  if (script.config.plan.byzantine.empty())
    for (ProcessId id{0}; id.value < process_count(script.config); ++id.value)
      if (!script.correct.contains(id)) down.insert(id);
  for (const Cue& cue : cues)
    cue.event->kind == EventKind::kCrash ? void(down.insert(cue.event->process)) : down.erase(cue.event->process);
  const Cue moved = cues[turn];
  if (departure <= Departure::kMove) cues.erase(cues.begin() + static_cast<std::ptrdiff_t>(turn));
  if (departure == Departure::kMove) cues.insert(cues.begin() + static_cast<std::ptrdiff_t>(rng.below(length)), moved);
  if (departure == Departure::kEnd) cues.resize(turn);
  for (std::size_t at = 0; at < cues.size(); ++at) {
    if (at == turn && departure == Departure::kDeliverPending)
      for (std::size_t left = 1 + rng.below(length); left > 0 && run.deliver_oldest();) --left;
    const bool has_faults = departure != Departure::kEndFaults || at < turn;
    if (has_faults || (cues[at].event->kind != EventKind::kInject && cues[at].event->kind != EventKind::kCrash))
      run.follow(cues[at], has_faults);
  }
  for (ProcessId id{0}; id.value < process_count(script.config); ++id.value)
    if (!down.contains(id)) run.start(id);
  run.complete(std::max(kMinCompletion, length) + length - cues.size(), rng);
}

}  // namespace

void observe_neighbours(const Script& script, Symptom symptom, std::size_t budget, LineCounter& counter,
                        Conditions& conditions, FunctionRef<void(const ObservedRun&)> take) {
  const std::clock_t deadline = std::clock() + 2 * CLOCKS_PER_SEC;  // only for very slow handlers
  std::vector<Cue> cues;
  for (std::uint64_t number = 0, spent = 0; number < kMaxNeighbours && spent < budget && std::clock() < deadline;
       ++number) {
    if (experiment::was_signalled()) return;
    auto run = std::make_unique<NeighbourRun>(script, symptom, &counter, conditions);
    counter.drain();
    const auto work = [&] {
      if (number > 0) return run_neighbour(script, cues, number, *run);
      for (const ScriptEvent& event : script.events)
        if (!run->observed.fails) cues.push_back(run->execute(event));
      run->observed.fails = true;
    };
    const std::optional<Failure> failure = contain(work, run->progress);
    spent += run->progress;
    if (failure && (number == 0 || failure->leaves_damage())) return discard(run, *failure);
    if (cues.empty()) return;
    if (!failure) take(run->observed);
  }
}

}  // namespace parley::explain
