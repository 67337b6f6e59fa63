// `export`: a recorded run as structured data.
#include <fstream>

#include "support/error.hpp"
#include "targets/mappings/context.hpp"
#include "targets/mappings/events.hpp"
#include "targets/mappings/itf.hpp"

namespace parley::targets {

VerbOutcome export_run(const SpecContext& context) {
  const Command& command = context.command;
  const verbs::FoundTrace found = verbs::read_traces(command.files);
  const Experiment experiment = context.prepare(found.trace);
  const bool is_itf = context.given.format == "itf";
  std::filesystem::path name = command.files.front().stem();
  if (name.extension() == ".trace") name = name.stem();
  const std::filesystem::path file = command.out / (name += is_itf ? mappings::kItfExtension : ".events.jsonl");
  std::ofstream out;
  mappings::ItfWriter itf(out);
  mappings::for_each_event(experiment, found.trace, [&](const mappings::Value& event) {
    if (event.field("step") == nullptr) {  // the trace has replayed, so an earlier export may go
      experiment::write_text(file, "");
      out.open(file);
    }
    is_itf ? itf.add(event) : void(out << mappings::to_json_text(event) << '\n');
  });
  if (is_itf) itf.finish(found.trace.loop_from);
  if (!out.flush()) throw EnvironmentError("cannot write " + file.string());
  VerbResult result = context.empty_result();
  result.seed = found.trace.seed;
  result.metrics["steps"] = static_cast<double>(found.trace.steps.size());
  result.facts["export"] = file.string();
  if (found.trace.failure) result.lines.emplace_back("the last step is left out, because its handler did not return");
  verbs::tell_what_is_left_out(found, result);
  return {std::move(result)};
}

}  // namespace parley::targets
