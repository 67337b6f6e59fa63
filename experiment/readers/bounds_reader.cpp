#include "experiment/readers/bounds_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "support/error.hpp"

namespace parley::experiment {
namespace {

constexpr std::array kBoundKeys{std::pair("within", &ProgressBounds::within),
                                std::pair("again_within", &ProgressBounds::again_within)};

TimeBound read_time_bound(const Place& place) {
  if (!place.json().is_object()) return Ticks{place.whole(1)};
  place.only({"ticks", "delays"});
  const auto part = [&](std::string_view name) { return place.has(name) ? place.require(name).whole(0) : 0; };
  if (part("ticks") == 0 && part("delays") == 0) place.fail("expected ticks or delays above 0");
  return {Ticks{part("ticks")}, MessageDelays{part("delays")}};
}

}  // namespace

faults::BoundsByProperty read_progress_bounds(const Place& attack) {
  faults::BoundsByProperty bounds;
  for (const auto& [key, member] : kBoundKeys) {
    const std::optional<Place> given = attack.find(key);
    if (!given) continue;
    if (!given->json().is_object()) given->fail(R"(expected bounds by property, such as {"termination": 500})");
    for (const auto& item : given->json().items())
      bounds[item.key()].*member = read_time_bound(given->require(item.key()));
  }
  return bounds;
}

void check_progress_bounds(const Experiment& experiment, std::span<const PropertyInfo> properties) {
  std::vector<std::string_view> known;
  for (const PropertyInfo& property : properties) {
    if (is_liveness(property.kind)) {
      known.push_back(property.name);
    } else if (property.bounds.within || property.bounds.again_within) {
      experiment.place().fail_at(
          "protocol", fmt::format("expected kEventually for {}, which has a bound on progress", property.name));
    }
  }
  for (const auto& [name, bounds] : experiment.attack.bounds)
    if (std::ranges::count(known, name) == 0)
      throw InputError(experiment.file.string(),
                       fmt::format("/attack/{}/{}", bounds.within ? "within" : "again_within", name),
                       known.empty() ? "expected no bound, because the protocol has no `eventually` property"
                                     : fmt::format("expected an `eventually` property: {}", fmt::join(known, ", ")));
}

}  // namespace parley::experiment
