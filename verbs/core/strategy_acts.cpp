#include "verbs/core/strategy_acts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "experiment/evidence.hpp"

namespace parley::verbs {
namespace {

std::string title_of_strategy(const faults::StrategySpec& spec) {
  const auto* own = std::get_if<faults::ProtocolAttack>(&spec);
  return own != nullptr ? own->attack : std::string(faults::name_of(spec));
}

std::vector<std::pair<std::string, std::uint64_t>> named_acts(const std::string& title, const faults::Acts& acts) {
  return {{"altered", acts.altered},
          {title == faults::Delay::kName ? "delayed" : "dropped", acts.withheld},
          {"added", acts.added}};
}

std::string line_of_acts(const std::string& title, const faults::Acts& acts) {
  std::vector<std::string> parts;
  for (const auto& [name, count] : named_acts(title, acts))
    if (count > 0) parts.push_back(fmt::format("{} {} {}", name, count, count == 1 ? "message" : "messages"));
  if (acts.other > 0) parts.push_back(fmt::format("changed {} {}", acts.other, acts.other == 1 ? "step" : "steps"));
  return fmt::format("strategy {} {}", title, fmt::join(parts, ", "));
}

// missed_faults.cpp tells whether these have happened.
bool is_told_elsewhere(const faults::StrategySpec& spec) {
  return std::holds_alternative<faults::Crash>(spec) || faults::stops_at_writes(spec) || faults::shows_at_restart(spec);
}

}  // namespace

bool report_acts(const Experiment& experiment, const faults::ActsByStrategy& all, VerbResult& result,
                 std::uint32_t counted) {
  std::map<std::string, faults::Acts> totals;
  std::vector<std::string> missed;
  bool has_uncounted = false;
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine) {
    has_uncounted |= fault.process.value >= counted;
    for (std::uint32_t layer = 0; layer < fault.strategies.size() && fault.process.value < counted; ++layer) {
      const std::string title = title_of_strategy(fault.strategies[layer]);
      const auto found = all.find({fault.process.value, layer});
      const faults::Acts acts = found == all.end() ? faults::Acts() : found->second;
      nlohmann::json row{{"process", fault.process.value}, {"strategy", title}, {"steps_changed", acts.other}};
      for (const auto& [name, count] : named_acts(title, acts)) row[name] = count;
      result.details["strategies"].push_back(std::move(row));
      if (!acts.is_empty()) totals[title].add(acts);
      if (acts.is_empty() && !is_told_elsewhere(fault.strategies[layer]))
        missed.push_back(fmt::format("the strategy {} of process {} never acted", title, fault.process.value));
    }
  }
  for (const auto& [title, acts] : totals) result.lines.push_back(line_of_acts(title, acts));
  experiment::add_missed_faults(missed, result);
  return has_uncounted || !totals.empty();
}

}  // namespace parley::verbs
