// The route of protocols, and of nodes in virtual time: each job is a search of checker/campaign.
#pragma once

#include "verbs/core/protocol_entry.hpp"
#include "verbs/driver/route.hpp"

namespace parley::targets {

using OneAttack = std::function<VerbResult(const Experiment&, const VerbOptions&)>;

}  // namespace parley::targets

namespace parley::targets {

// The effort of a protocol is counted, so a seed repeats on any machine. That of other programs is their CPU time.
driver::Route search_route(const Experiment& experiment, const VerbOptions& verb, const OneAttack& attack);

// --budget, --effort and --time-limit, or else the default of the experiment's kind.
driver::Budget search_budget(const Experiment& experiment, const VerbOptions& verb,
                             std::optional<double> time_limit = {});

}  // namespace parley::targets
