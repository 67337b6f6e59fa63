#include "deploy/node/node.hpp"
#include "deploy/node/session.hpp"
#include "verbs/core/hosted.hpp"

namespace parley::deploy {

int run_loaded_node(const Experiment& experiment, const NodeOptions& options) {
  if (const verbs::HostedProtocol* hosted = verbs::hosted_protocol()) hosted->prepare_node(options.reports_start);
  return run_protocol_node<Erased>(experiment, options);
}

std::unique_ptr<store::Session> open_loaded_session(boost::asio::io_context& io, const Experiment& experiment,
                                                    const NodeOptions& options, store::Session::Callbacks callbacks) {
  return open_session<Erased>(io, experiment, options, std::move(callbacks));
}

}  // namespace parley::deploy
