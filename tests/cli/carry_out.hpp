// A verb of the program inside a test: no process, no files, and no engine to be compiled for the test.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "experiment/modules/protocol_entry.hpp"
#include "experiment/sweeps/sweep.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {

using Verb = VerbResult (*ProtocolEntry::*)(const Experiment&, const VerbOptions&);

inline VerbResult carry_out(Verb verb, Experiment experiment) {
  const ProtocolEntry& entry = find_protocol(experiment);
  entry.validate(experiment);
  return (entry.*verb)(experiment, VerbOptions{});
}

// Each point of an experiment in examples/.
inline std::vector<VerbResult> carry_out(Verb verb, const std::string& example, const std::vector<std::string>& set) {
  std::vector<VerbResult> results;
  for (const SweepPoint& point : read_sweep(std::filesystem::path(source_dir()) / "examples" / example, set))
    results.push_back(carry_out(verb, point.experiment));
  return results;
}

inline Verdict verdict_on(const VerbResult& result, const std::string& property) {
  for (const PropertyVerdict& verdict : result.verdicts)
    if (verdict.property == property) return verdict.verdict;
  return Verdict::kUnknown;
}

}  // namespace parley::cli
