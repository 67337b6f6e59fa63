#include "verbs/conform/safety_monitor.hpp"

#include <fmt/format.h>
#include <optional>
#include <string>

#include "net/world/replay.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

std::vector<PropertyVerdict> safety_findings(const Experiment& experiment, const world::Trace& trace) {
  const ProtocolEntry& entry = find_protocol(experiment);
  const auto kind_of = [&](const std::string& name) -> std::optional<PropertyKind> {
    const std::optional<std::size_t> index = world::find_property(entry.properties, name);
    if (!index) return std::nullopt;
    return entry.properties[*index].kind;
  };
  VerbResult replayed = entry.replay(experiment, trace);
  if (const auto step = static_cast<std::size_t>(replayed.metrics.at("steps")); step < trace.steps.size()) {
    const std::string departure = fmt::format("this code departs from the run at step {}; see parley replay", step);
    if (kind_of(trace.violation) == PropertyKind::kAlways)
      return {{trace.violation, Verdict::kViolated, replayed.seconds, "as recorded; " + departure}};
    return {experiment::unknown_verdict("safety", experiment::VerdictReason::kNotChecked, departure, replayed.seconds)};
  }
  // All steps happened as recorded, so a failed `replay` is about the header's claims. The other verdicts that are no
  // numbered property, on handlers that fail and on the clients' history, are safety properties too.
  std::erase_if(replayed.verdicts, [&](const PropertyVerdict& verdict) {
    return verdict.verdict != Verdict::kViolated || verdict.property == "replay" ||
           kind_of(verdict.property).value_or(PropertyKind::kAlways) != PropertyKind::kAlways;
  });
  return std::move(replayed.verdicts);
}

VerbResult with_safety_findings(VerbResult result, const Experiment& experiment, const world::Trace& trace) {
  const std::vector<PropertyVerdict> findings = safety_findings(experiment, trace);
  if (findings.empty()) return result;
  if (PropertyVerdict& conformance = result.verdicts.front(); conformance.verdict == Verdict::kHolds) {
    const PropertyVerdict& first = findings.front();
    const std::string objection =
        first.verdict == Verdict::kViolated
            ? fmt::format("the run violates {}: the mapping or the model leaves out what goes wrong", first.property)
            : "the protocol's own properties could not be checked";
    conformance.verdict = Verdict::kUnknown;
    conformance.note = fmt::format("the model allows the mapped moves, but {}{}{}", objection,
                                   conformance.note.empty() ? "" : "; ", conformance.note);
  }
  result.verdicts.insert(result.verdicts.end(), findings.begin(), findings.end());
  return result;
}

}  // namespace parley::verbs
