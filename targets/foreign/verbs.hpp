// For other targets whose runs may be those of nodes.
#pragma once

#include "targets/foreign/options.hpp"
#include "targets/protocol/scenarios/verbs.hpp"

namespace parley::targets {

using NodeVerb = std::function<VerbOutcome(const AttachNodes&, const ExplainNodes&)>;

// Runs a verb that attaches the nodes of --bin to an experiment which it reads itself.
VerbOutcome run_with_nodes(const Command& command, const NodeVerb& verb);

struct ForeignPlugin : NodesTarget {
  decltype(&run_with_nodes) run = run_with_nodes;
};

}  // namespace parley::targets
