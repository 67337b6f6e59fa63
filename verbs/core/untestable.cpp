#include "verbs/core/untestable.hpp"

#include <algorithm>
#include <string>

#include "experiment/evidence.hpp"
#include "modules/instance.hpp"

namespace parley::verbs {
namespace {

void keep_untestable(const Experiment& instance, std::span<const std::uint32_t> faulty,
                     std::vector<std::string>& names) {
  using Running = faults::Mixed<Erased>;
  const Running::Config config(modules::honest_config<Erased>(instance), instance.faults);
  ProcessSet correct = Running::correct(config);
  for (const std::uint32_t id : faulty) correct.erase(ProcessId{id});
  const ErasedProblem monitor = Running::problem(config, correct);
  const PropertySet untestable = monitor.untestable() | monitor.unpromised();
  const std::span<const PropertyInfo> properties = config.table().facts.properties;
  std::erase_if(names, [&](std::string_view name) {
    const auto found = std::ranges::find(properties, name, &PropertyInfo::name);
    return found == properties.end() || !untestable.contains(static_cast<std::size_t>(found - properties.begin()));
  });
}

}  // namespace

VerbResult without_untestable(const std::vector<Experiment>& instances, VerbResult result,
                              std::span<const std::uint32_t> faulty) {
  std::vector<std::string> names;
  for (const PropertyVerdict& verdict : result.verdicts)
    if (experiment::is_untested(verdict)) names.push_back(verdict.property);
  if (!instances.front().only_measures) {
    const bool tests_nothing = names.size() == result.verdicts.size();
    if (names.empty() || tests_nothing || instances.front().document.contains("properties")) return result;
    for (const Experiment& instance : instances) keep_untestable(instance, faulty, names);
  }
  for (const std::string& name : names) experiment::set_aside(name, result);
  return result;
}

}  // namespace parley::verbs
