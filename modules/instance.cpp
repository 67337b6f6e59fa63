#include "modules/instance.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <string>
#include <vector>

#include "experiment/readers/bounds_reader.hpp"
#include "experiment/readers/extensions_reader.hpp"

namespace parley::modules {

namespace {

// A protocol names a parameter, such as sizes[1].users; the document has n, t and topology at its top, faults under
// /faults.
std::string place_of(const Experiment& experiment, std::string parameter) {
  std::erase(parameter, ']');
  std::replace_if(
      parameter.begin(), parameter.end(), [](char c) { return c == '[' || c == '.'; }, '/');
  if (parameter == "n" || parameter == "t" || parameter == "topology" || parameter.starts_with("faults/"))
    return "/" + parameter;
  return experiment.parameters_path + "/" + parameter;
}

}  // namespace

namespace instance_detail {

void check_name(const Experiment& experiment, const std::string& place, const std::string& name,
                const std::vector<std::string>& known) {
  if (std::find(known.begin(), known.end(), name) == known.end())
    throw InputError(experiment.file.string(), place,
                     fmt::format("expected one of {}, found \"{}\"", fmt::join(known, ", "), name));
}

void check_property_names(const Experiment& experiment, std::span<const PropertyInfo> properties) {
  std::vector<std::string> known;
  for (const PropertyInfo& property : properties) known.emplace_back(property.name);
  for (std::size_t index = 0; index < experiment.properties.size(); ++index)
    check_name(experiment, fmt::format("{}/{}", experiment.properties_path, index), experiment.properties[index],
               known);
  experiment::check_progress_bounds(experiment, properties);
  experiment::check_corruption_event(experiment, properties);
}

void refuse(const Experiment& experiment, const std::optional<ConfigProblem>& problem) {
  if (!problem || (problem->beyond_resilience && experiment.beyond_resilience)) return;
  throw InputError(experiment.file.string(), place_of(experiment, problem->parameter),
                   problem->expectation + (problem->beyond_resilience ? "; or set /beyond_resilience to true" : ""));
}

void leave_out(PropertySet unpromised, std::span<const PropertyInfo> properties, Experiment& experiment) {
  if (unpromised.empty()) return;
  std::vector<std::string> promised;
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (!unpromised.contains(index)) promised.emplace_back(properties[index].name);
  if (experiment.properties.empty()) experiment.properties = promised;
  for (std::size_t index = 0; index < experiment.properties.size(); ++index)
    if (std::find(promised.begin(), promised.end(), experiment.properties[index]) == promised.end())
      throw InputError(experiment.file.string(), fmt::format("{}/{}", experiment.properties_path, index),
                       fmt::format("expected one that this instance promises: {}", fmt::join(promised, ", ")));
}

}  // namespace instance_detail

bool is_wanted(const Experiment& experiment, std::string_view property) {
  return experiment.properties.empty() ||
         std::find(experiment.properties.begin(), experiment.properties.end(), property) != experiment.properties.end();
}

PropertySet wanted_of(const Experiment& experiment, std::span<const PropertyInfo> properties) {
  PropertySet wanted;
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (is_wanted(experiment, properties[index].name)) wanted.insert(index);
  return wanted;
}

}  // namespace parley::modules
