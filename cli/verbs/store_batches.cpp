#include "cli/verbs/store_batches.hpp"

#include <algorithm>

#include "experiment/modules/module.hpp"
#include "protocols/core/print.hpp"

namespace parley::cli {

nlohmann::json parameters_in_effect(const Experiment& store) {
  nlohmann::json all = store.parameters().json();
  const auto add_defaults = [&](const ParameterType& type, void* config) {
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

Experiment with_equal_batches(Experiment store) {
  constexpr std::uint64_t kMostRequests = 256;
  constexpr std::uint64_t kBatchesUnderWay = 4;
  const nlohmann::json known = parameters_in_effect(store);
  const char* const name = known.contains("batch_requests") ? "batch_requests" : "block_requests";
  if (!known.contains(name) || store.parameters().has(name)) return store;
  nlohmann::json& parameters = store.document["parameters"];
  parameters[name] =
      std::min(kMostRequests, Place(known, store.file.string(), "/parameters").require("clients").whole(1));
  // Without a bound, a leader proposes each request as it arrives, and no batch forms.
  if (known.contains("pipeline")) parameters.emplace("pipeline", kBatchesUnderWay);
  return store;
}

std::optional<BatchLimit> binding_batch_limit(const Experiment& store) {
  const nlohmann::json known = parameters_in_effect(store);
  for (const char* name : {"batch_requests", "block_requests", "window", "max_batch"}) {
    if (!known.contains(name) || !known[name].is_number()) continue;
    if (known[name] == 0 || known[name] >= known.at("clients")) break;
    return BatchLimit{name, known[name]};
  }
  return std::nullopt;
}

}  // namespace parley::cli
