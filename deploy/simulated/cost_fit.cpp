#include "deploy/simulated/cost_fit.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "support/function_ref.hpp"

namespace parley::deploy::hosts {
namespace {

// Logarithms of the two factors, or of the ratios by which the peak and the light load are missed.
using Pair = std::array<double, 2>;

double inner_product(const Pair& a, const Pair& b) {
  return a[0] * b[0] + a[1] * b[1];
}

Pair misfit(const CostFit& fit) {
  return {-std::log(fit.peak_ratio), std::log(fit.light_ratio)};
}

double distance(const CostFit& fit) {
  const auto [peak, light] = misfit(fit);
  return std::hypot(peak, light);
}

// The second factor is of `untimed`. The first is of the timed costs, which differ between a tight loop and a node.
Costs scaled(const Costs& guess, double Costs::*untimed, const Pair& unknowns) {
  Costs costs = guess;
  for (double* cost : {&costs.sign, &costs.verify_server.first, &costs.verify_server.further,
                       &costs.verify_client.first, &costs.verify_client.further, &costs.packet, &costs.step,
                       &costs.wake, &costs.sync_cpu, &costs.sync.first, &costs.sync.further, &costs.flight})
    *cost *= std::exp(unknowns[0]);
  costs.*untimed = guess.*untimed * std::exp(unknowns[1]);
  return costs;
}

// A damped Gauss-Newton step. Damping holds a factor in place that the measurements say nothing about, as when slow
// links hide all work.
Pair correction(const Pair& misfit, const Pair& by_first, const Pair& by_second) {
  constexpr double kDamping = 0.01;
  const double first = inner_product(by_first, by_first) + kDamping;
  const double second = inner_product(by_second, by_second) + kDamping;
  const double both = inner_product(by_first, by_second);
  const Pair gradient{inner_product(by_first, misfit), inner_product(by_second, misfit)};
  const double determinant = first * second - both * both;
  return {std::clamp((both * gradient[1] - second * gradient[0]) / determinant, -1.0, 1.0),
          std::clamp((both * gradient[0] - first * gradient[1]) / determinant, -1.0, 1.0)};
}

// The simulation is not smooth, so differences are wide, and the best step counts rather than the last.
CostFit fit_factors(const Costs& guess, double Costs::*untimed, FunctionRef<CostFit(const Costs&)> compare) {
  constexpr int kMaxSteps = 6;
  constexpr double kTolerance = 0.025;
  constexpr double kDifference = 0.3;
  Pair at{};
  CostFit best = compare(guess);
  Pair here = misfit(best);
  for (int count = 0; count < kMaxSteps && distance(best) > kTolerance; ++count) {
    const auto slope = [&](const Pair& nearby) {
      const Pair there = misfit(compare(scaled(guess, untimed, nearby)));
      return Pair{(there[0] - here[0]) / kDifference, (there[1] - here[1]) / kDifference};
    };
    const Pair move = correction(here, slope({at[0] + kDifference, at[1]}), slope({at[0], at[1] + kDifference}));
    if (std::isnan(move[0] + move[1])) break;  // stopped, or nothing was answered
    at = {at[0] + move[0], at[1] + move[1]};
    const CostFit next = compare(scaled(guess, untimed, at));
    here = misfit(next);
    best = std::ranges::min(best, next, {}, distance);
  }
  return best;
}

}  // namespace

bool CostFit::is_poor() const {
  constexpr double kMaxError = 0.1;
  return std::max(std::abs(peak_ratio - 1), std::abs(light_ratio - 1)) > kMaxError;
}

CostFit fit_costs(const Experiment& store, const Costs& timed, const Performance& peak, const Performance& light,
                  const std::atomic<bool>& stop) {
  constexpr double kColdMicros = 100;  // first guesses
  constexpr double kFlightsPerRequest = 8;
  const auto compare = [&](const Costs& costs) {
    const double reached = simulate_load(store, costs, 0, stop).per_second;
    const double rate = std::min(light.per_second, reached / 2);  // a poor guess must not overload the store
    return CostFit{costs, reached / peak.per_second, simulate_load(store, costs, rate, stop).p50_ms / light.p50_ms};
  };
  Costs guess = timed;
  // These ratios are empirical (docs/prediction.md).
  guess.step = timed.packet;
  guess.sync_cpu = 2 * timed.sync_cpu;
  guess.wake = 4 * timed.packet;
  // Two measurements decide two factors, so the costs that cannot be timed are tried in turn, the likeliest first.
  CostFit best;
  const auto explains = [&](double Costs::*untimed, double micros) {
    Costs start = guess;
    start.*untimed = micros;
    best = std::ranges::min(fit_factors(start, untimed, compare), best, {}, distance);
    return !best.is_poor();
  };
  if (timed.cores == 0) {
    const double flight = 1000 * light.p50_ms / kFlightsPerRequest;
    if (explains(&Costs::flight, flight)) return best;
    guess.flight = flight / 2;
  }
  if (!explains(&Costs::cold, kColdMicros)) explains(&Costs::step, timed.packet);
  return best;
}

}  // namespace parley::deploy::hosts
