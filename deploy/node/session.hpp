// The part of the verbs `gateway` and `load` that is of one protocol: a client process that is asked from outside.
#pragma once

#include <memory>
#include <utility>

#include "deploy/node/node.hpp"
#include "net/store/node_session.hpp"

namespace parley::deploy {

template <Process P>
std::unique_ptr<store::Session> open_session(boost::asio::io_context& io, const Experiment& experiment,
                                             const NodeOptions& options, store::Session::Callbacks callbacks) {
  if constexpr (ErasedProcess<P> || store::HasSessions<P>) {
    const faults::MixedConfig<P> config = modules::mixed_config<P>(experiment);
    std::shared_ptr<const tcp::Cluster> read = options.shared_cluster;
    if (!read) read = std::make_shared<tcp::Cluster>(tcp::read_cluster(options.cluster.string()));
    const tcp::Cluster& cluster = *read;
    if constexpr (ErasedProcess<P>) {
      modules::loaded_module(experiment.protocol).check_sessions(config.honest, cluster.file);
    } else {
      store::check_sessions(config.honest, cluster.file);
    }
    const tcp::Identity identity = tcp::Identity::load(options.key.string());
    return std::make_unique<store::NodeSession<P>>(
        io, config, cluster, identity, options.id,
        transport_options(experiment, faults::Mixed<P>::correct(config), process_count(config), options),
        std::move(callbacks));
  } else {
    return nullptr;
  }
}

}  // namespace parley::deploy
