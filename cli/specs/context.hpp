// What the verbs for outside specifications share.
#pragma once

#include "cli/report/trace/explained.hpp"
#include "cli/specs/verbs.hpp"
#include "experiment/engines/read_traces.hpp"
#include "experiment/scenarios/engines.hpp"

namespace parley::cli {

inline constexpr std::string_view kConformanceVerdict = "conformance";

struct SpecContext {
  const Command& command;
  const SpecCommand& given;
  const std::atomic<bool>& stop;
  AttachNodes attach = {};  // empty without --bin
  ExplainNodes explain_nodes = {};

  VerbResult empty_result() const;
  // Starts the nodes, if they are other programs. Throws InputError unless the experiment has a protocol to run.
  AdaptCampaign prepare(const Experiment& experiment) const;
  // The same for the experiment of the command's trace.
  Experiment prepare(const world::Trace& trace) const;
  // Ends the verb with the result's only trace, whose last step is where the code leaves the specification.
  int finish_departure(VerbResult& result, const std::string& requirement, explain::Section section) const;
};

int export_trace(const SpecContext& context);
int test_model_traces(const SpecContext& context);
int conform_to_tla(const SpecContext& context);

}  // namespace parley::cli
