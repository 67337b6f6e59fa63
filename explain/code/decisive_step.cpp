#include "explain/code/decisive_step.hpp"

#include <ctime>

#include "experiment/interrupt.hpp"
#include "explain/code/neighbour_run.hpp"
#include "support/contain.hpp"

namespace parley::explain {
namespace {

class CalmEndings {
 public:
  CalmEndings(const Script& script, Symptom symptom, std::size_t budget)
      : script_(script), symptom_(symptom), budget_(budget) {
    with_run([&](NeighbourRun& run) {
      for (const ScriptEvent& event : script.events) {
        run.execute(event);
        event.kind == world::EventKind::kCrash ? void(down_.insert(event.process)) : down_.erase(event.process);
      }
      losses_ = run.undelivered();
    });
  }

  // What the script loses stays lost, and whoever is faulty falls silent. None: no answer.
  std::optional<bool> fails_after(std::size_t steps) {
    std::optional<bool> fails;
    with_run([&](NeighbourRun& run) {
      for (std::size_t at = 0; at < steps; ++at) run.execute(script_.events[at]);
      run.lose(losses_);
      for (ProcessId id{0}; id.value < process_count(script_.config); ++id.value) {
        if (!script_.correct.contains(id)) run.crash(id);
        if (script_.correct.contains(id) && !down_.contains(id)) run.start(id);
      }
      fails = symptom_.eventually.empty() ? breaks_safety(run) : !run.completes_workload();
    });
    return fails;
  }

 private:
  bool breaks_safety(NeighbourRun& run) const {
    constexpr std::size_t kLeastSteps = 200;
    Rng rng(1);
    run.complete(std::max(kLeastSteps, script_.events.size()), rng);
    return run.observed.fails;
  }

  void with_run(FunctionRef<void(NeighbourRun&)> work) {
    if (spent_ >= budget_ || std::clock() > deadline_ || experiment::was_signalled()) return;
    auto run = std::make_unique<NeighbourRun>(script_, symptom_, nullptr, unused_);
    const std::optional<Failure> failure = contain([&] { work(*run); }, run->progress, kHangSeconds / 8);
    spent_ += run->progress;
    if (failure) discard(run, *failure);
  }

  const Script& script_;
  Symptom symptom_;
  std::size_t budget_;
  std::size_t spent_ = 0;
  std::clock_t deadline_ = std::clock() + 2 * CLOCKS_PER_SEC;  // only for very slow handlers
  Conditions unused_;
  ProcessSet down_;  // at the script's end
  NeighbourRun::Losses losses_;
};

}  // namespace

std::optional<std::size_t> find_decisive_step(const Script& script, Symptom symptom, std::size_t budget) {
  CalmEndings endings(script, symptom, budget);
  std::size_t passing = 0;
  std::size_t failing = script.events.size();
  if (endings.fails_after(passing) != false || endings.fails_after(failing) != true) return std::nullopt;
  while (passing + 1 < failing) {
    const std::size_t middle = (passing + failing) / 2;
    const std::optional<bool> fails = endings.fails_after(middle);
    if (!fails) return std::nullopt;
    (*fails ? failing : passing) = middle;
  }
  return passing;
}

}  // namespace parley::explain
