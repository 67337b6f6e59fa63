#include "faults/validate_plan.hpp"

namespace parley::faults {

namespace {

template <class Names>
std::string listed(const Names& names) {
  std::string text;
  for (const auto& name : names) text.append(text.empty() ? "" : ", ").append(name);
  return text;
}

std::optional<ConfigProblem> validate_attack(const ProtocolFacts& facts, const ProtocolAttack& spec,
                                             const std::string& path) {
  if (facts.attacks.empty()) return ConfigProblem{path + "/attack", "must be absent: the protocol declares no attack"};
  std::vector<std::string_view> known;
  for (const AttackFacts& attack : facts.attacks) {
    known.push_back(attack.name);
    if (attack.name != spec.attack) continue;
    for (const auto& [name, value] : spec.parameters)
      if (std::ranges::find(attack.parameters, name) == attack.parameters.end())
        return ConfigProblem{path + "/parameters", "must be parameters of the attack"};
    return std::nullopt;
  }
  return ConfigProblem{path + "/attack", "must be one of " + listed(known)};
}

template <class Strategy>
std::optional<ConfigProblem> validate_strategy(const ProtocolFacts& facts, const Strategy& strategy,
                                               const std::string& path) {
  if constexpr (requires { strategy.messages; }) {
    const std::span<const std::string_view> kinds = facts.message_kinds;
    for (const std::string& kind : strategy.messages)
      if (std::ranges::none_of(kinds, [&](std::string_view known) { return names_kind(kind, known); }))
        return ConfigProblem{path + "/messages", "must name kinds of messages: " + listed(kinds)};
  }
  if constexpr (std::is_same_v<Strategy, ProtocolAttack>) return validate_attack(facts, strategy, path);
  if constexpr (requires { strategy.second_face; }) {
    if (strategy.second_face == SecondFace::kConfig && !facts.has_second_face)
      return ConfigProblem{path + "/second_face", "must be \"rename\": the protocol declares no second face"};
  }
  return std::nullopt;
}

std::optional<ConfigProblem> validate_fault(const ProtocolFacts& facts, const ByzantineFault& fault,
                                            const std::string& path) {
  std::size_t faces = 0;
  for (std::size_t index = 0; index < fault.strategies.size(); ++index) {
    const std::string place = path + "/strategies/" + std::to_string(index);
    const StrategySpec& spec = fault.strategies[index];
    if (is_two_faced(spec) && ++faces > 1)
      return ConfigProblem{place, "must be absent: at most one equivocate or twins per process"};
    std::optional<ConfigProblem> problem =
        std::visit([&](const auto& strategy) { return validate_strategy(facts, strategy, place); }, spec);
    if (problem) return problem;
  }
  return std::nullopt;
}

}  // namespace

std::optional<ConfigProblem> validate_plan(const ProtocolFacts& facts, const FaultPlan& plan, std::uint32_t processes) {
  ProcessSet named;
  const std::string expectation = "must be a process, so below " + std::to_string(processes) + ", and named once";
  for (std::size_t index = 0; index < plan.byzantine.size(); ++index) {
    const std::string path = "faults/byzantine/" + std::to_string(index);
    const ByzantineFault& fault = plan.byzantine[index];
    if (fault.process.value >= processes || !named.insert(fault.process))
      return ConfigProblem{path + "/process", expectation};
    if (std::optional<ConfigProblem> problem = validate_fault(facts, fault, path)) return problem;
  }
  for (std::size_t index = 0; index < plan.crashes.size(); ++index) {
    const ProcessId process = plan.crashes[index].process;
    if (process.value >= processes || named.contains(process))
      return ConfigProblem{"faults/crashes/" + std::to_string(index) + "/process", expectation};
  }
  return std::nullopt;
}

}  // namespace parley::faults
