// A verb of the program inside a test: no process, no files, and no engine to be compiled for the test.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tests/sample_size.hpp"
#include "tests/source_dir.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::cli {

using Verb = VerbResult (*ProtocolEntry::*)(const Experiment&, const VerbOptions&);

inline VerbResult carry_out(Verb verb, Experiment experiment, const VerbOptions& options = {}) {
  const ProtocolEntry& entry = verbs::find_protocol(experiment);
  entry.validate(experiment);
  return (entry.*verb)(experiment, options);
}

// Each point of an experiment in examples/.
inline std::vector<VerbResult> carry_out(Verb verb, const std::string& example, const std::vector<std::string>& set,
                                         const VerbOptions& options = {}) {
  std::vector<VerbResult> results;
  for (const SweepPoint& point : verbs::read_sweep(std::filesystem::path(source_dir()) / "examples" / example, set))
    results.push_back(carry_out(verb, point.experiment, options));
  return results;
}

// A campaign that should find nothing, and so uses all of its effort.
inline VerbResult control_campaign(const std::string& example, const std::vector<std::string>& set) {
  VerbOptions options;
  options.effort = small_or_whole(1.0, verbs::kDefaultEffort);
  return carry_out(&ProtocolEntry::attack, example, set, options).at(0);
}

inline Verdict verdict_on(const VerbResult& result, const std::string& property) {
  for (const PropertyVerdict& verdict : result.verdicts)
    if (verdict.property == property) return verdict.verdict;
  return Verdict::kUnknown;
}

}  // namespace parley::cli
