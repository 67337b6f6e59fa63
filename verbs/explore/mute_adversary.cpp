#include "verbs/explore/mute_adversary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "experiment/scope.hpp"
#include "protocols/core/no_clock.hpp"
#include "support/error.hpp"

namespace parley::verbs {
namespace {

// None if that run reaches a step that the explorer does not support.
std::optional<explore::AcceptedMessages> accepted_without_faults(const ErasedConfig& config,
                                                                 const explore::ExploreOptions& options,
                                                                 const explore::schedules::Assumptions& assumptions) {
  constexpr std::uint64_t kMostStates = 2'000;
  explore::ExploreOptions honest;
  honest.timer_firings = options.timer_firings;
  honest.invariants = honest.stop_at = {};
  honest.limits.max_states = kMostStates;
  honest.limits.stop = options.limits.stop;
  try {
    return explore::schedules::search_bounded(config, honest, assumptions, 0).found.accepted;
  } catch (const NoClock&) {
    return std::nullopt;
  } catch (const NotApplicable&) {
    return std::nullopt;
  }
}

std::set<std::size_t> kinds_heard_from(ProcessId sender, const explore::AcceptedMessages& accepted,
                                       const ProcessSet& byzantine) {
  std::set<std::size_t> kinds;
  for (const explore::AcceptedMessage& one : accepted)
    if (one.from == sender.value && !byzantine.contains({one.to})) kinds.insert(one.kind);
  return kinds;
}

}  // namespace

void require_heard_adversary(const ErasedConfig& config, const explore::ExploreOptions& options,
                             const explore::schedules::Assumptions& assumptions,
                             const explore::AcceptedMessages& accepted, VerbResult& result) {
  if (options.byzantine.empty()) return;
  const std::optional<explore::AcceptedMessages> honest = accepted_without_faults(config, options, assumptions);
  std::set<std::string_view> unsaid;
  std::optional<std::uint32_t> mute;
  world::Scope scope;
  options.byzantine.for_each([&](ProcessId id) {
    const std::set<std::size_t> said = kinds_heard_from(id, accepted, options.byzantine);
    std::set<std::size_t> expected;
    if (honest) expected = kinds_heard_from(id, *honest, options.byzantine);
    for (const std::size_t kind : expected)
      if (!said.contains(kind)) unsaid.insert(config.table().facts.message_kinds[kind]);
    if (said.empty() && (!honest || !expected.empty())) mute = id.value;
    scope.limit("unheard", said.empty() && scope.limits.empty(),
                fmt::format("no handler accepted a message of the Byzantine p{}", id.value));
  });
  scope.limit("unsaid", !unsaid.empty(),
              fmt::format("the adversary could make no acceptable {}, which the same process sends when it is correct",
                          fmt::join(unsaid, " or ")));
  experiment::add_scope(scope, result);
  for (PropertyVerdict& verdict : result.verdicts) {
    if (!unsaid.empty()) verdict.strength = std::min(verdict.strength, Strength::kBounded);
    const bool rests_on_search = verdict.verdict == Verdict::kHolds
                                     ? verdict.reason != experiment::VerdictReason::kWitnessed
                                     : verdict.reason == experiment::VerdictReason::kNotWitnessed;
    if (mute && rests_on_search)
      verdict = {verdict.property, Verdict::kUnknown, verdict.seconds,
                 fmt::format("the Byzantine p{} could say nothing; set explore/values, or use attack", *mute)};
  }
}

}  // namespace parley::verbs
