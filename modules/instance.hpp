// An experiment as an instance of a protocol, with its faults; and judging its properties.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "experiment/experiment.hpp"
#include "experiment/readers/parameters.hpp"
#include "experiment/result.hpp"
#include "faults/mixed.hpp"
#include "modules/module.hpp"
#include "net/world/trace.hpp"
#include "protocols/core/property.hpp"
#include "support/error.hpp"

namespace parley::modules {

namespace instance_detail {

// Throws InputError at `place` unless `name` is one of `known`.
void check_name(const Experiment& experiment, const std::string& place, const std::string& name,
                const std::vector<std::string>& known);
// The same for the properties that the experiment names.
void check_property_names(const Experiment& experiment, std::span<const PropertyInfo> properties);
// Throws InputError for a problem that the experiment has not asked for.
void refuse(const Experiment& experiment, const std::optional<ConfigProblem>& problem);
// Throws InputError where the experiment names one of `unpromised`; one that names none asks for the others.
void leave_out(PropertySet unpromised, std::span<const PropertyInfo> properties, Experiment& experiment);

}  // namespace instance_detail

// The protocol's own parameters. Throws InputError.
template <Process P>
typename P::Config honest_config(const Experiment& experiment) {
  const auto read = [&](const experiment::ParameterType& type, void* object) {
    experiment::parameters_detail::read_object(experiment.parameters(), type, object, true);
  };
  const ConfigSource source{experiment.n, experiment.t, experiment.network.topology, read};
  typename P::Config config;
  if constexpr (ErasedProcess<P>) {
    config = loaded_module(experiment.protocol).configure(source);
  } else {
    config = configure<P>(source);
  }
  if constexpr (requires { config.t; })
    if (!server_weights(config).empty() && static_cast<std::uint64_t>(config.t) != experiment.t &&
        experiment.t > INT32_MAX)
      instance_detail::refuse(experiment,
                              ConfigProblem{"t", "must fit the protocol's Config::t; make that a std::uint64_t"});
  instance_detail::refuse(experiment, check_weights(server_weights(config), config.n));
  instance_detail::refuse(experiment, validate_config<P>(config));
  instance_detail::check_property_names(experiment, facts_of<P>(config).properties);
  return config;
}

// With the experiment's fault plan. Throws InputError.
template <Process P>
faults::MixedConfig<P> mixed_config(const Experiment& experiment) {
  faults::MixedConfig<P> config(honest_config<P>(experiment), experiment.faults);
  instance_detail::refuse(experiment, faults::Mixed<P>::validate(config));
  return config;
}

// Throws InputError where the experiment names a property that its instance does not promise.
template <Process P>
void leave_out_unpromised(const faults::MixedConfig<P>& config, Experiment& experiment) {
  if constexpr (requires(const typename P::Problem& problem) { problem.unpromised(); }) {
    const PropertySet unpromised = faults::Mixed<P>::problem(config, faults::Mixed<P>::correct(config)).unpromised();
    instance_detail::leave_out(unpromised, facts_of<P>(config.honest).properties, experiment);
  }
}

// What a replayed run says of a property. `Found` has the sets broken, witnessed and unfulfilled. A run that was cut
// short says nothing about what it left undone, unless it was recorded for just that.
template <class Found>
Verdict judge_replay(const PropertyInfo& property, std::size_t index, const Found& found, const world::Trace& trace) {
  switch (property.kind) {
    case PropertyKind::kAlways:
      return found.broken.contains(index) ? Verdict::kViolated : Verdict::kHolds;
    case PropertyKind::kSometimes:
      return found.witnessed.contains(index) ? Verdict::kHolds : Verdict::kUnknown;
    case PropertyKind::kEventually:
    case PropertyKind::kEventuallyAlways:
      break;
  }
  if (!found.unfulfilled.contains(index)) return Verdict::kHolds;
  return trace.violation == property.name ? Verdict::kViolated : Verdict::kUnknown;
}

// Whether the experiment asks for this property.
bool is_wanted(const Experiment& experiment, std::string_view property);
PropertySet wanted_of(const Experiment& experiment, std::span<const PropertyInfo> properties);

}  // namespace parley::modules
