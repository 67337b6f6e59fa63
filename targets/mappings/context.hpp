// What the verbs for outside specifications share.
#pragma once

#include "targets/foreign/verbs.hpp"
#include "targets/mappings/options.hpp"
#include "verbs/replay/read_traces.hpp"
#include "verbs/test/engines.hpp"

namespace parley::targets {

inline constexpr std::string_view kConformanceVerdict = "conformance";

struct SpecContext {
  const Command& command;
  const SpecCommand& given;
  const std::atomic<bool>& stop;
  AttachNodes attach = {};  // empty without --bin
  ExplainNodes explain_nodes = {};
  verbs::Listener* listener = nullptr;  // for what a specification prints

  VerbResult empty_result() const;
  // Starts the nodes, if they are other programs. Throws InputError unless the experiment has a protocol to run.
  verbs::AdaptCampaign prepare(const Experiment& experiment) const;
  // The same for the experiment of the command's trace.
  Experiment prepare(const world::Trace& trace) const;
  // With the result's only trace, whose last step is where the code leaves the specification.
  VerbOutcome departure(VerbResult result, const std::string& requirement, explain::Section section) const;
};

VerbOutcome export_run(const SpecContext& context);
VerbOutcome follow_model_traces(const SpecContext& context);
VerbOutcome check_against_tla(const SpecContext& context);

}  // namespace parley::targets
