#include "checker/campaign/monitors/side_run.hpp"

#include <sys/resource.h>

#include "checker/campaign/model/instance.hpp"
#include "checker/campaign/monitors/healthy_network.hpp"

namespace parley::faults::campaign {
namespace {

double thread_cpu_seconds() {
  rusage used{};
  getrusage(RUSAGE_THREAD, &used);
  return static_cast<double>(used.ru_utime.tv_sec) + 1e-6 * static_cast<double>(used.ru_utime.tv_usec);
}

}  // namespace

bool with_side_run(const Execution& run, FunctionRef<void(Execution&)> work) {
  ErasedConfig config = run.config().honest;
  config.protocol = config.table().values.front().protocol;  // not the probe's, whose counters belong to the run
  const PropertySet safety = always_among(config.table().facts.properties, run.judged());
  auto side = std::make_unique<Execution>(config, run.space(), PropertySet{run.judged().bits & ~safety.bits});
  side->observe({.cutoff = run.cutoff()});
  side->restore(run.world);
  side->rng = run.rng;
  side->baseline = run.baseline;
  const std::optional<Failure> failure = contain([&] { work(*side); }, side->world.steps);
  if (failure) discard(side, *failure);
  return !failure;
}

PropertySet still_stalled(const Execution& run, const Healing& healing, PropertySet stalled) {
  constexpr double kMostSeconds = 2;  // states and messages may grow with every epoch
  Cutoff late([last = thread_cpu_seconds() + kMostSeconds] { return thread_cpu_seconds() > last; });
  with_side_run(run, [&](Execution& side) {
    HealthyNetwork network(side, healing);
    while (!stalled.empty() && !network.is_quiet() && side.world.steps - run.world.steps < kConfirmingSteps &&
           side.world.now < kLastTime && !side.has_ended() && !late.has_passed())
      network.play_round(stalled, nullptr);
  });
  return stalled;
}

}  // namespace parley::faults::campaign
