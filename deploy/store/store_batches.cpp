#include "deploy/store/store_batches.hpp"

#include <algorithm>

#include "deploy/cluster/run_cluster.hpp"
#include "modules/parameters_in_effect.hpp"

namespace parley::deploy {

Experiment with_equal_batches(Experiment store) {
  constexpr std::uint64_t kMostRequests = 256;
  constexpr std::uint64_t kBatchesUnderWay = 4;
  const nlohmann::json known = modules::parameters_in_effect(store);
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
  if (!is_store(store)) return std::nullopt;
  const nlohmann::json known = modules::parameters_in_effect(store);
  for (const char* name : {"batch_requests", "block_requests", "window", "max_batch"}) {
    if (!known.contains(name) || !known[name].is_number()) continue;
    if (known[name] == 0 || known[name] >= known.at("clients")) break;
    return BatchLimit{name, known[name]};
  }
  return std::nullopt;
}

}  // namespace parley::deploy
