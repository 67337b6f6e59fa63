// The simulator's loop, which a module may compile for its own types. Its steps take tens of nanoseconds, so erased
// values would cost it a large share. It gives the same results as the generic loop.
#pragma once

#include <functional>
#include <memory>
#include <mutex>

#include "checker/campaign/run_campaign.hpp"
#include "faults/dormant.hpp"
#include "faults/mixed.hpp"
#include "net/sim/simulation.hpp"
#include "support/contain.hpp"

namespace parley::modules {

using Simulator = std::function<sim::RunResult(const sim::Options&)>;

struct HotLoops {
  Simulator (*make_simulator)(const ErasedConfig&, const faults::FaultPlan&) = nullptr;
};

// Threads share a configuration, so a run that counts what its strategies do borrows a copy. To make a new one for each
// run would take a twentieth of a short run's time.
template <Process P>
class SharedConfig {
 public:
  using Config = faults::MixedConfig<P>;

  SharedConfig(const typename P::Config& config, const faults::FaultPlan& plan) : shared_(config, plan) {}

  const Config& get() const { return shared_; }

  std::unique_ptr<Config> borrow(faults::ActsByStrategy& acts) {
    const std::scoped_lock lock(mutex_);
    if (idle_.empty()) idle_.push_back(std::make_unique<Config>(shared_));
    std::unique_ptr<Config> copy = std::move(idle_.back());
    idle_.pop_back();
    copy->acts = &acts;
    return copy;
  }

  void give_back(std::unique_ptr<Config> copy) {
    const std::scoped_lock lock(mutex_);
    idle_.push_back(std::move(copy));
  }

 private:
  Config shared_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<Config>> idle_;
};

template <Process P>
Simulator simulator_of(const typename P::Config& config, const faults::FaultPlan& plan) {
  return [shared = std::make_shared<SharedConfig<P>>(config, plan)](const sim::Options& options) {
    const faults::MixedConfig<P>& mixed = shared->get();
    faults::ActsByStrategy acts;
    auto counting = mixed.plan.byzantine.empty() ? nullptr : shared->borrow(acts);
    auto simulation = std::make_unique<sim::Simulation<faults::Mixed<P>>>(counting ? *counting : mixed, options);
    sim::RunResult result;
    const auto run = [&] {
      result = simulation->run();
      result.dormant_stops = faults::dormant_stops(mixed.plan, *simulation);
    };
    if (!options.contains_failures) {
      run();
    } else if (const auto failure =
                   contain(run, simulation->progress(), options.may_take_long ? kAnyResources : kHangSeconds)) {
      result = simulation->failed(failure->text);
      discard(simulation, *failure);
    }
    simulation.reset();
    if (counting) shared->give_back(std::move(counting));
    result.acts = std::move(acts);
    return result;
  };
}

template <Process P>
Simulator specialized_simulator(const ErasedConfig& config, const faults::FaultPlan& plan) {
  return simulator_of<P>(typed_config<P>(config), plan);
}

template <Process P>
inline constexpr HotLoops kHotLoops{&specialized_simulator<P>};

}  // namespace parley::modules
