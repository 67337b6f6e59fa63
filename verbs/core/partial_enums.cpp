#include "verbs/core/partial_enums.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "modules/module.hpp"
#include "net/tcp/signed_types.hpp"

namespace parley::verbs {
namespace {

bool makes_up_messages(const Experiment& experiment, AdversaryOf search, const ProtocolFacts& facts) {
  if (search == AdversaryOf::kExplore)
    return experiment.explore.faulty ? *experiment.explore.faulty > 0 : !experiment.faults.byzantine.empty();
  const experiment::AttackSection& section = experiment.attack;
  if (section.faulty.value_or(experiment.t) + section.faulty_clients + section.hostile_faulty == 0) return false;
  if (section.strategies.empty()) return facts.tolerates_byzantine;
  return !std::ranges::all_of(section.strategies, [](std::string_view name) {
    return name == faults::Crash::kName || name == faults::PowerLoss::kName || name == faults::LostFolder::kName;
  });
}

}  // namespace

VerbResult require_whole_enums(const Experiment& experiment, AdversaryOf search, VerbResult result) {
  const ProtocolTable& table = *modules::loaded_module(experiment.protocol).table;
  if (!makes_up_messages(experiment, search, table.facts)) return result;
  std::set<std::string> gaps;
  for (const reflect::Type* type : tcp::types_within({table.values[value_slot::kMessage].type, nullptr}))
    if (type->may_lack_values)
      gaps.insert(fmt::format("the adversary knew only these values of {0}: {{{1}}}; list all in enumerators_of({0})",
                              type->name, fmt::join(type->names, ", ")));
  for (PropertyVerdict& verdict : result.verdicts) {
    const auto property = std::ranges::find(table.facts.properties, verdict.property, &PropertyInfo::name);
    const bool is_sometimes = property != table.facts.properties.end() && property->kind == PropertyKind::kSometimes;
    // A witness stands, like a counterexample.
    if (gaps.empty() || verdict.verdict != (is_sometimes ? Verdict::kViolated : Verdict::kHolds)) continue;
    verdict.verdict = Verdict::kUnknown;
    verdict.reason = experiment::VerdictReason::kNone;
    verdict.note = fmt::to_string(fmt::join(gaps, "; "));
  }
  return result;
}

}  // namespace parley::verbs
