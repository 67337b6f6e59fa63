// Which metrics a simulation of a protocol can be asked to be precise about.
#pragma once

#include <string>
#include <vector>

#include "modules/instance.hpp"
#include "protocols/core/problems/operations.hpp"
#include "verbs/simulate/summary.hpp"

namespace parley::verbs {

// Throws InputError at /precision/metric when runs of P have no such metric.
template <Process P>
void check_precision(const Experiment& experiment) {
  if (!experiment.precision) return;
  using Problem = typename P::Problem;
  std::vector<std::string> known(kRunMetrics.begin(), kRunMetrics.end());
  const typename P::Config config = modules::honest_config<P>(experiment);
  if (problems::operation_rule<P>(config) != problems::OperationRule::kNone)
    known.insert(known.end(), kOperationMetrics.begin(), kOperationMetrics.end());
  if (experiment.network.count_bytes) known.emplace_back("bytes");
  if constexpr (requires(const Problem& problem) { problem.measures(); }) {
    const Problem problem = initial_monitor<P>(config, ProcessSet{});
    for (const auto& [name, value] : problem.measures()) known.emplace_back(name);
  }
  modules::instance_detail::check_name(experiment, "/precision/metric", experiment.precision->metric, known);
}

}  // namespace parley::verbs
