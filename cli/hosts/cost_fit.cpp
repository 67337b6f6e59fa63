#include "cli/hosts/cost_fit.hpp"

#include <algorithm>
#include <cmath>

namespace parley::cli::hosts {
namespace {

struct Unknowns {
  double work = 0;
  double wait = 0;
};

struct Misfit {
  double peak = 0;
  double light = 0;

  double size() const { return std::hypot(peak, light); }
};

Costs scaled(Costs costs, const Unknowns& unknowns) {
  const double work = std::exp(unknowns.work);
  const double wait = std::exp(unknowns.wait);
  costs.step = costs.packet / 2;
  costs.wake = 2 * costs.packet;
  for (double* cost : {&costs.sign, &costs.verify_server.first, &costs.verify_server.further,
                       &costs.verify_client.first, &costs.verify_client.further, &costs.packet, &costs.step})
    *cost *= work;
  for (double* cost : {&costs.wake, &costs.sync_cpu, &costs.sync.first, &costs.sync.further}) *cost *= wait;
  return costs;
}

}  // namespace

// Newton's method on the logarithms. The simulation is not smooth, so differences are wide and steps are bounded.
Costs fit_costs(const Experiment& store, const Costs& timed, const Performance& peak, const Performance& light,
                const std::atomic<bool>& stop) {
  constexpr int kMaxSteps = 5;
  constexpr double kTolerance = 0.02;
  constexpr double kDifference = 0.3;
  const auto misfit = [&](const Unknowns& unknowns) {
    const Costs costs = scaled(timed, unknowns);
    const double reached = simulate_load(store, costs, 0, stop).per_second;
    // The same share of the peak, so that a poor guess does not overload the simulated store.
    const double rate = reached * light.per_second / peak.per_second;
    return Misfit{std::log(peak.per_second / reached),
                  std::log(simulate_load(store, costs, rate, stop).p50_ms / light.p50_ms)};
  };
  Unknowns at;
  Misfit here = misfit(at);
  std::pair best(here.size(), at);
  for (int count = 0; count < kMaxSteps && here.size() > kTolerance; ++count) {
    const auto slope = [&](const Unknowns& nearby) {
      const Misfit there = misfit(nearby);
      return Misfit{(there.peak - here.peak) / kDifference, (there.light - here.light) / kDifference};
    };
    const Misfit work = slope({at.work + kDifference, at.wait});
    const Misfit wait = slope({at.work, at.wait + kDifference});
    const double determinant = work.peak * wait.light - wait.peak * work.light;
    if (!std::isnormal(determinant)) break;
    at.work -= std::clamp((here.peak * wait.light - wait.peak * here.light) / determinant, -1.0, 1.0);
    at.wait -= std::clamp((work.peak * here.light - here.peak * work.light) / determinant, -1.0, 1.0);
    here = misfit(at);
    if (here.size() < best.first) best = {here.size(), at};
  }
  return scaled(timed, best.second);
}

}  // namespace parley::cli::hosts
