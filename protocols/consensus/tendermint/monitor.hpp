// A replicated log whose forks must be blamed on the validators that caused them.
#pragma once

#include <algorithm>

#include "protocols/consensus/tendermint/votes.hpp"
#include "protocols/core/problems/log_output.hpp"
#include "support/overloaded.hpp"

namespace parley::tendermint {

// A validator has deleted its commits and polkas up to that height.
struct Pruned {
  Height height = 0;
};

struct AccountableLog {
  using Log = problems::ReplicatedLog;
  using Output = problems::LogOutputWith<Evidence, Pruned>;

  static constexpr std::size_t kNoFraming = Log::kProperties.size();
  static constexpr std::size_t kAccountability = kNoFraming + 1;
  static constexpr auto kProperties = [] {
    std::array<PropertyInfo, kAccountability + 1> all{};
    std::ranges::copy(Log::kProperties, all.begin());
    all[kNoFraming] = {"no_framing", PropertyKind::kAlways, "no evidence names a correct validator", "a fork"};
    all[kAccountability] = {"accountability", PropertyKind::kEventually,
                            "after a fork, evidence names validators with a third of the stake", "a fork"};
    return all;
  }();

  Log log;
  PerProcess<std::uint64_t> weights;  // of those not yet named
  std::uint64_t owed = 0;             // the stake that remains to be named after a fork
  bool is_promised = false;           // accountability
  bool has_framed = false;

  // If faulty validators alone make a quorum, no correct one need have seen the polkas that would convict them.
  static AccountableLog of(Log log, const Committee& committee) {
    AccountableLog monitor{std::move(log), {}};
    for (ProcessId id{0}; committee.weight(id) > 0; ++id.value)
      monitor.weights.values().push_back(committee.weight(id));
    monitor.owed = committee.third();
    monitor.is_promised = committee.is_third(monitor.log.correct);
    return monitor;
  }

  void observe(ProcessId who, const Output& output) {
    // A validator that may crash for good can take its side of a fork with it.
    if (weights.contains(who) && !log.correct.contains(who)) is_promised = false;
    std::visit(
        Overloaded{[&](const Evidence& evidence) {
                     has_framed |= log.correct.contains(evidence.culprit);
                     owed -= std::min(owed, std::exchange(weights[evidence.culprit], 0));
                   },
                   [&](const Pruned&) { is_promised = false; }, [&](const auto& event) { log.observe(who, event); }},
        output);
  }

  PropertySet tested_by(ProcessId who, const Output& output) const {
    return std::visit(
        Overloaded{[&](const Evidence&) { return is_promised ? untestable() : PropertySet::of(kNoFraming); },
                   [](const Pruned&) { return PropertySet{}; },
                   [&](const auto& event) { return Log::tested_by(who, event); }},
        output);
  }

  static std::optional<Operation> operation_of(const Output& output) {
    if (const auto* begun = std::get_if<problems::Invoked>(&output)) return Operation{begun->request, false};
    if (const auto* ended = std::get_if<problems::Responded>(&output)) return Operation{ended->request, true};
    return std::nullopt;
  }

  static PropertySet untestable() { return PropertySet::of_if(true, kNoFraming, kAccountability); }
  PropertySet unpromised() const { return log.unpromised(); }
  PropertySet broken() const { return log.broken() | PropertySet::of_if(has_framed, kNoFraming); }
  PropertySet witnessed() const { return log.witnessed(); }
  PropertySet unfulfilled() const {
    const bool has_forked = log.broken().contains(Log::kStateMachineSafety);
    return log.unfulfilled() | PropertySet::of_if(is_promised && has_forked && owed > 0, kAccountability);
  }
};

}  // namespace parley::tendermint
