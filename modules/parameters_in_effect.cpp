#include "modules/parameters_in_effect.hpp"

#include <limits>

#include "modules/module.hpp"
#include "protocols/core/print.hpp"

namespace parley::modules {

nlohmann::json parameters_in_effect(const Experiment& store) {
  nlohmann::json all = store.parameters().json();
  const auto add_defaults = [&](const experiment::ParameterType& type, void* config) {
    std::vector<std::uint32_t> offsets(type.names.size());
    type.offsets(config, offsets.data());
    for (std::size_t at = 0; at < offsets.size(); ++at) {
      const reflect::Type* const leaf = type.parts[at]->leaf;
      const std::string name(type.names[at]);
      if (leaf == nullptr || name == "n" || name == "t") continue;
      const reflect::ConstRef value{leaf, static_cast<const char*>(config) + offsets[at]};
      if (const auto shown = nlohmann::json::parse(reflect::text_of(value), nullptr, false); shown.is_primitive())
        all.emplace(name, shown);
    }
  };
  loaded_module(store.protocol).configure({store.n, store.t, store.network.topology, add_defaults});
  return all;
}

double retry_seconds(const Experiment& store) {
  const nlohmann::json ticks = parameters_in_effect(store)["retry_ticks"];
  if (!ticks.is_number() || ticks <= 0) return std::numeric_limits<double>::infinity();
  return ticks.get<double>() * static_cast<double>(store.deploy.tick_ms) / 1000;
}

}  // namespace parley::modules
