// What the controller adds to the verdicts and metrics of a run.
#pragma once

#include <atomic>

#include "verbs/command/command.hpp"

namespace parley::deploy::hosts {

// Checks the result's trace against the experiment's models, or else the protocol's own. A model that cannot be applied
// goes to `not_checked`.
void add_conformance(const Command& command, const Experiment& experiment, const std::atomic<bool>& stop,
                     VerbResult& result);

// Steps per second, by bucket. `begin`: seconds from tick 0 to the first step.
nlohmann::json step_timeline(const world::Trace& trace, double begin);

// When it happened, or else when it was planned.
double fault_seconds(const nlohmann::json& fault);

// Adds the faults that nodes inject themselves, by their clocks, within so many seconds; then sorts all by time.
// `start_error`: the seconds by which a host's tick 0 may be off.
void add_faults_of_nodes(const Experiment& experiment, double seconds, double start_error, nlohmann::json& list);

// "bottleneck: CPU (...)", from the details of a run; empty if it has none.
std::string bottleneck_line(const nlohmann::json& run);

// "crash of 0"
std::string fault_text(const nlohmann::json& fault);

}  // namespace parley::deploy::hosts
