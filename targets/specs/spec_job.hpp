// A command on a specification that has been read.
#pragma once

#include <chrono>

#include "checker/finite/explicit/workshop.hpp"
#include "checker/finite/symbolic/verify.hpp"
#include "targets/specs/options.hpp"

namespace parley::targets {

// Use it within Budget::with_large_stack().
struct SpecJob {
  // Throws as read_problem() does. `is_sampling` says that it is for random runs.
  explicit SpecJob(const VerbCall& call, bool is_sampling = false);

  double seconds() const { return std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count(); }
  // With the instance and its limits, and a verdict for each finding.
  VerbResult result_of(const std::vector<finite::Finding>& findings) const;
  // What the constants have read from files and the environment. A checkpoint is of no use with other inputs.
  std::string inputs_text();
  // STEM.itf.json and STEM.html.
  std::vector<experiment::KeptFile> files_of(const finite::Finding& finding, const std::string& stem,
                                             VerbResult result) const;

  const Command command;
  verbs::Listener& listener;
  const std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now();
  mutable finite::Spec spec;  // evaluation adds values
  std::string digest;
  const finite::Problem problem;
  finite::Workshop workshop;
  mutable finite::Budget budget;
  finite::Report report;
};

// The verbs. Call them within Budget::with_large_stack().
VerbOutcome verify_spec(const VerbCall& call);
VerbOutcome tour_spec(const VerbCall& call);
VerbOutcome explore_spec(const VerbCall& call);
VerbOutcome simulate_spec(const VerbCall& call);
VerbOutcome attack_spec(const VerbCall& call);
VerbOutcome serve_spec(const VerbCall& call);
VerbOutcome replay_spec_run(const VerbCall& call);

}  // namespace parley::targets
