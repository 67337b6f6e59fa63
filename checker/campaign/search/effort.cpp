#include "checker/campaign/search/effort.hpp"

#include "checker/campaign/hosted_usage.hpp"

namespace parley::faults {

// The weights are rough, for a 2 GHz Xeon. Time in libraries, such as cryptography, is not seen.
double engine_effort_of(const Coverage& coverage) {
  constexpr double kPerRun = 1.5e-5;
  constexpr double kPerStep = 8e-7;
  constexpr double kPerBranch = 1e-8;
  constexpr double kPerTransition = 3e-6;
  constexpr std::uint64_t kStepsPerRehearsal = 3;
  constexpr double kUsualBranches = 40;  // per step, where there is no probe
  const double branches = coverage.probed_steps == 0 ? kUsualBranches
                                                     : static_cast<double>(coverage.branches_taken) /
                                                           static_cast<double>(coverage.probed_steps);
  return kPerRun * static_cast<double>(coverage.runs + coverage.excursions) +
         kPerTransition * static_cast<double>(coverage.transitions) +
         (kPerStep + kPerBranch * branches) *
             static_cast<double>(coverage.steps + kStepsPerRehearsal * coverage.rehearsals);
}

// docs/search-benchmark.md compares these prices with the CPU time of protocols in Python.
double effort_of(const Coverage& coverage) {
  constexpr double kPerCall = 3e-6;
  // A program that keeps its nodes runs whole libraries, and often has to repeat a history first.
  const double per_new_call = hosted_keeps_nodes ? 4e-5 : 3e-5;
  const double per_part = hosted_keeps_nodes ? 1.2e-5 : 3e-6;
  return engine_effort_of(coverage) + kPerCall * static_cast<double>(coverage.hosted_calls) +
         per_new_call * static_cast<double>(coverage.new_calls) +
         per_part * static_cast<double>(coverage.new_call_parts);
}

}  // namespace parley::faults
