// The client process of `gateway` and `load`, whose operations come from outside.
#include <memory>
#include <utility>

#include "deploy/node/node_run.hpp"
#include "modules/instance.hpp"
#include "modules/loaded.hpp"
#include "net/store/node_session.hpp"

namespace parley::deploy {

std::unique_ptr<store::Session> open_loaded_session(boost::asio::io_context& io, const Experiment& experiment,
                                                    const NodeOptions& options, store::Session::Callbacks callbacks) {
  const faults::MixedConfig<Erased> config = modules::mixed_config<Erased>(experiment);
  std::shared_ptr<const tcp::Cluster> cluster = options.shared_cluster;
  if (!cluster) cluster = std::make_shared<tcp::Cluster>(tcp::read_cluster(options.cluster.string()));
  modules::loaded_module(experiment.protocol).check_sessions(config.honest, cluster->file);
  const tcp::Identity identity = tcp::Identity::load(options.key.string());
  return std::make_unique<store::NodeSession<Erased>>(
      io, config, *cluster, identity, options.id,
      transport_options(experiment, faults::Mixed<Erased>::correct(config), process_count(config), options),
      std::move(callbacks));
}

}  // namespace parley::deploy
