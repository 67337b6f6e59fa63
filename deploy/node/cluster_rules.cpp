#include "deploy/node/cluster_rules.hpp"

#include <algorithm>
#include <numeric>
#include <optional>

#include "deploy/runtime/start_up.hpp"
#include "experiment/experiment.hpp"
#include "experiment/readers/parameters.hpp"
#include "modules/catalog.hpp"
#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "net/tcp/cluster.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::deploy {
namespace {

std::uint64_t fault_bound_of(const tcp::Cluster& cluster) {
  const std::size_t most = cluster.parameters.contains("stake") ? kMaxTotalStake : cluster.node_count - 1;
  return std::min(most, cluster.parameters.value("t", std::size_t{0}));
}

// None if the protocol has no module. Parameters that it lacks are refused where the cluster is started, not here.
std::optional<ErasedConfig> declared_config(const tcp::Cluster& cluster) {
  if (verbs::protocol_named(cluster.protocol) == nullptr) return std::nullopt;
  nlohmann::json document{{"protocol", cluster.protocol}, {"n", cluster.node_count}, {"t", 0}};
  if (!cluster.topology.is_null()) document["topology"] = cluster.topology;
  Experiment experiment = experiment::parse_experiment(document, cluster.file);
  const auto read = [&](const experiment::ParameterType& type, void* config) {
    for (const auto& [name, value] : cluster.parameters.items())
      if (name != "t" && std::ranges::count(type.names, name) > 0) experiment.document["parameters"][name] = value;
    experiment::parameters_detail::read_object(experiment.parameters(), type, config, true);
  };
  return modules::loaded_module(cluster.protocol)
      .configure({experiment.n, fault_bound_of(cluster), experiment.network.topology, read});
}

}  // namespace

std::size_t quorum_of(const tcp::Cluster& cluster) {
  const std::optional<ErasedConfig> config = declared_config(cluster);
  return config ? declared_quorum<Erased>(*config)
                : cluster.node_count - std::min<std::size_t>(cluster.node_count - 1, fault_bound_of(cluster));
}

tcp::StakeQuorum stake_quorum_of(const tcp::Cluster& cluster) {
  const std::optional<ErasedConfig> config = declared_config(cluster);
  if (!config || config->table().quorum != nullptr) return {};
  const ServerWeights weights = server_weights(*config);
  return {{weights.begin(), weights.end()}, 2 * std::reduce(weights.begin(), weights.end()) / 3 + 1};
}

std::vector<std::string> unsafe_overrides(const tcp::Cluster& cluster) {
  const std::optional<ErasedConfig> config = declared_config(cluster);
  return unsafe_settings(cluster, config ? &*config : nullptr);
}

}  // namespace parley::deploy
