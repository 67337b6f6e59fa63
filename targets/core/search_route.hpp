// The route of protocols, and of nodes in virtual time: each job is a search of checker/campaign.
#pragma once

#include "verbs/core/protocol_entry.hpp"
#include "verbs/driver/route.hpp"

namespace parley::cli {

using OneAttack = std::function<VerbResult(const Experiment&, const VerbOptions&)>;

}  // namespace parley::cli

namespace parley::driver {

// The effort of a protocol is counted, so a seed repeats on any machine. That of other programs is their CPU time.
Route search_route(const cli::Experiment& experiment, const cli::VerbOptions& verb, const cli::OneAttack& attack);

// --budget, --effort and --time-limit, or else the default of the experiment's kind.
Budget search_budget(const cli::Experiment& experiment, const cli::VerbOptions& verb,
                     std::optional<double> time_limit = {});

}  // namespace parley::driver
