// The circuit checks every run up to a length, but its cost grows steeply with that length. Random runs reach a deep
// bug long before it. So the circuit is paused for them at its looks at the budget, and loses none of its work.
#include "checker/finite/explicit/random_runs.hpp"
#include "checker/finite/explicit/searches.hpp"
#include "support/error.hpp"

namespace parley::finite {
namespace {

// In CPU seconds. A quick circuit is never paused, and a slow one keeps three quarters of the time.
constexpr double kCircuitAlone = 1;
constexpr double kTurnOfRuns = 0.25;
constexpr double kTurnOfCircuit = 0.75;
// So few steps hide no deep bug, and the circuit's turns are then long enough that the runs cost less than a tenth.
constexpr std::size_t kFewSteps = 6;
constexpr double kLongTurnOfCircuit = 3;
// Where the circuit has given up, the runs get as many as simulate makes, or this time.
constexpr std::uint64_t kLastRuns = 10'000;
constexpr double kLastTurn = 2;

class RunsBesideCircuit {
 public:
  RunsBesideCircuit(Workshop& workshop, std::size_t steps, std::uint64_t seed, FunctionRef<void(std::size_t)> told)
      : workshop_(workshop),
        result_(workshop.result),
        random_(workshop, seed, steps),
        told_(told),
        turn_of_circuit_(steps <= kFewSteps ? kLongTurnOfCircuit : kTurnOfCircuit) {}

  // Whether the circuit is no longer needed. Safe from several threads.
  bool take_turn() {
    const std::unique_lock lock(mutex_, std::try_to_lock);
    if (!lock || is_over_ || seconds() < due_) return is_over_;
    Budget::with_large_stack([&] {
      sample(UINT32_MAX, kTurnOfRuns);
      if (seconds() >= final_at_) tell();
    });
    due_ = seconds() + turn_of_circuit_;
    return is_over_;
  }

  void sample(std::uint64_t count, double limit) {
    if (is_spent_) return;
    const Turn turn(workshop_, limit);
    const Scoped muted(workshop_.spec.surroundings.is_muted, true);  // the circuit prints nothing either
    try {
      const std::string obstacle = obstacle_of([&] { find(count); });
      is_spent_ = (!obstacle.empty() && !workshop_.halt) || !workshop_.has_open_property();
    } catch (const InputError&) {  // the circuit may well encode what the machine refuses
      is_spent_ = true;
    }
  }

  bool has_violation() const {
    return has_failed_assertion() ||
           std::ranges::any_of(result_.properties, [](const auto& one) { return one.violation.has_value(); });
  }

  // The circuit's runs are shortest ones, so they go first, unless another has been shown.
  void merge(SearchResult found) {
    for (std::size_t at = 0; at < found.properties.size(); ++at) {
      SearchResult::OfProperty& known = found.properties[at];
      if (!known.violation || announced_.contains(at)) known.violation = std::move(result_.properties[at].violation);
      if (!known.undefined) known.undefined = std::move(result_.properties[at].undefined);
    }
    if (!found.undefined_step) found.undefined_step = std::move(result_.undefined_step);
    if (random_.runs > 0) found.metrics["runs"] = static_cast<double>(random_.runs);
    result_ = std::move(found);
  }

 private:
  double seconds() const { return process_cpu_seconds() - begun_; }
  bool has_failed_assertion() const { return result_.undefined_step && result_.undefined_step->undefined->number != 0; }

  // After a finding, the circuit gets as much time again to find a shorter run.
  void find(std::uint64_t count) {
    const std::optional<RandomRun> found = random_.make(count);
    if (!found) return;
    const RandomRun run = random_.shrunk(*found);
    workshop_.record(*run.flaw, workshop_.confirmed(*run.flaw, run.states, run.choices));
    final_at_ = std::min(final_at_, 2 * seconds());
  }

  void tell() {
    bool is_open = false;
    for (std::size_t at = 0; at < result_.properties.size(); ++at) {
      if (!result_.properties[at].violation)
        is_open = is_open || !workshop_.problem.properties[at].lemmas.empty();
      else if (announced_.insert(at).second)
        told_(at);
    }
    is_over_ = !is_open || has_failed_assertion();
  }

  Workshop& workshop_;
  SearchResult& result_;
  RandomRuns random_;
  FunctionRef<void(std::size_t)> told_;
  const double turn_of_circuit_;
  std::mutex mutex_;
  std::set<std::size_t> announced_;
  const double begun_ = process_cpu_seconds();
  double due_ = std::max(kCircuitAlone, turn_of_circuit_);
  double final_at_ = HUGE_VAL;
  bool is_spent_ = workshop_.problem.is_stateful;
  std::atomic<bool> is_over_ = false;
};

}  // namespace

void search_to_length(Workshop& workshop, std::size_t steps, std::uint64_t seed,
                      FunctionRef<void(std::size_t property)> told) {
  RunsBesideCircuit runs(workshop, steps, seed, told);
  Budget budget(workshop.stop, workshop.max_bytes);
  budget.share_with([&] { return runs.take_turn(); });
  SearchResult found;
  try {
    found = search_runs(workshop.spec, workshop.problem, {steps, workshop.threads}, budget);
    if (!found.cut_short.empty() && !runs.has_violation()) runs.sample(kLastRuns, kLastTurn);
  } catch (const InputError& error) {
    if (!runs.has_violation()) runs.sample(kLastRuns, kLastTurn);
    if (!runs.has_violation()) throw;
    found.properties.resize(workshop.problem.properties.size());
    found.cut_short = error.what();
  }
  runs.merge(std::move(found));
}

}  // namespace parley::finite
