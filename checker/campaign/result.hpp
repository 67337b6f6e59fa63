// What came of a campaign.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/campaign/coverage.hpp"
#include "checker/campaign/options.hpp"
#include "faults/plan.hpp"
#include "net/world/scope.hpp"
#include "net/world/trace.hpp"
#include "protocols/core/property.hpp"

namespace parley::faults {

struct Circumstances;

struct Finding {
  std::uint64_t run = 0;  // its number: with the seed it names the run
  std::string property;
  PropertyKind kind = PropertyKind::kAlways;
  FaultPlan plan;                     // after shrinking; the "faults" of an experiment that replays the trace
  std::size_t recorded_events = 0;    // before shrinking
  std::size_t events = 0;             // after it
  std::size_t completing_events = 0;  // the last of them, which only complete the run: for `eventually`
  std::uint32_t candidates_tried = 0;
  world::Trace trace;  // `experiment` is left to the caller
  std::size_t instance = 0;  // 0: the campaign's configuration; else variant number instance - 1
  PropertySet broken = {};   // all that the trace breaks of what its instance promises, judged or not
  std::vector<std::string> notes = {};  // for people: what the violation rests on
  std::shared_ptr<const Circumstances> circumstances = {};  // shrink/finding.hpp
};

struct CampaignResult {
  std::uint64_t runs = 0;  // made before the campaign ended, the violating one included
  bool out_of_time = false;
  double seconds = 0;  // of the runs
  double shrink_seconds = 0;
  Coverage coverage;
  std::vector<std::string> strategy_names;  // of coverage.strategy_runs
  std::vector<std::string> message_kinds;   // of coverage.delivered_kinds
  std::vector<std::string> properties;      // of coverage.witnessed and coverage.violations
  std::uint64_t scenarios = 0;              // of twins that there are, where they are tried one by one
  std::optional<Finding> finding;
  std::vector<bool> counted = {};  // for each kind of message, then each branch of the probe: whether any run had it
  world::Scope scope = {};
  std::uint64_t most_faulty_steps = 0;  // that a run was allowed
};

}  // namespace parley::faults
