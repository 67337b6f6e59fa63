#include "cli/hosts/cost_fit.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace parley::cli::hosts {
namespace {

// Logarithms of the two factors, or of the ratios by which the peak and the light load are missed.
using Pair = std::array<double, 2>;

double inner_product(const Pair& a, const Pair& b) {
  return a[0] * b[0] + a[1] * b[1];
}

// The first factor is of the work for each request. The second is of what a light load pays in full and a heavy one
// shares: waking threads on one machine, and the network between several.
Costs scaled(Costs costs, const Pair& unknowns, const Performance& light) {
  constexpr double kFlightsPerRequest = 8;  // a first guess
  const double work = std::exp(unknowns[0]);
  const double wait = std::exp(unknowns[1]);
  costs.step = costs.packet / 2;
  costs.wake = 2 * costs.packet;
  for (double* cost : {&costs.sign, &costs.verify_server.first, &costs.verify_server.further,
                       &costs.verify_client.first, &costs.verify_client.further, &costs.packet, &costs.step})
    *cost *= work;
  if (costs.cores == 0) {
    costs.flight = wait * 1000 * light.p50_ms / kFlightsPerRequest;
    return costs;
  }
  for (double* cost : {&costs.wake, &costs.sync_cpu}) *cost *= wait;
  // A few slow syncs raise their mean, but not the median latency.
  for (double* cost : {&costs.sync.first, &costs.sync.further}) *cost *= std::min(1.0, wait);
  return costs;
}

// A damped Gauss-Newton step. Damping holds a factor in place that the measurements say nothing about, as when slow
// links hide all work.
Pair correction(const Pair& misfit, const Pair& by_work, const Pair& by_wait) {
  constexpr double kDamping = 0.01;
  const double work = inner_product(by_work, by_work) + kDamping;
  const double wait = inner_product(by_wait, by_wait) + kDamping;
  const double both = inner_product(by_work, by_wait);
  const Pair gradient{inner_product(by_work, misfit), inner_product(by_wait, misfit)};
  const double determinant = work * wait - both * both;
  return {std::clamp((both * gradient[1] - wait * gradient[0]) / determinant, -1.0, 1.0),
          std::clamp((both * gradient[0] - work * gradient[1]) / determinant, -1.0, 1.0)};
}

}  // namespace

Costs with_real_syncs(Costs timed, double micros, std::uint32_t servers) {
  // Servers write at about the same time, so on a shared disk a sync finds half of the others under way.
  const double expected = (timed.sync.of(1) + timed.sync.of(timed.cores == 0 ? 1 : servers)) / 2;
  if (micros <= timed.sync_cpu || expected <= 0) return timed;
  for (double* cost : {&timed.sync.first, &timed.sync.further}) *cost *= (micros - timed.sync_cpu) / expected;
  return timed;
}

// The simulation is not smooth, so differences are wide, and the best step counts rather than the last.
Costs fit_costs(const Experiment& store, const Costs& timed, const Performance& peak, const Performance& light,
                const std::atomic<bool>& stop) {
  constexpr int kMaxSteps = 6;
  constexpr double kTolerance = 0.025;
  constexpr double kDifference = 0.3;
  const auto misfit = [&](const Pair& unknowns) {
    const Costs costs = scaled(timed, unknowns, light);
    const double reached = simulate_load(store, costs, 0, stop).per_second;
    const double rate = std::min(light.per_second, reached / 2);  // a poor guess must not overload the store
    return Pair{std::log(peak.per_second / reached),
                std::log(simulate_load(store, costs, rate, stop).p50_ms / light.p50_ms)};
  };
  Pair at{};
  Pair here = misfit(at);
  std::pair best(std::hypot(here[0], here[1]), at);
  for (int count = 0; count < kMaxSteps && best.first > kTolerance; ++count) {
    const auto slope = [&](const Pair& nearby) {
      const Pair there = misfit(nearby);
      return Pair{(there[0] - here[0]) / kDifference, (there[1] - here[1]) / kDifference};
    };
    const Pair move = correction(here, slope({at[0] + kDifference, at[1]}), slope({at[0], at[1] + kDifference}));
    if (std::isnan(move[0] + move[1])) break;  // stopped, or nothing was answered
    at = {at[0] + move[0], at[1] + move[1]};
    here = misfit(at);
    if (const double size = std::hypot(here[0], here[1]); size < best.first) best = {size, at};
  }
  return scaled(timed, best.second, light);
}

}  // namespace parley::cli::hosts
