// The simulator and the node for the erased protocol, apart from entry.cpp because they are optimised further.
#include "deploy/node/node.hpp"
#include "deploy/node/session.hpp"
#include "verbs/simulate/simulate.hpp"

namespace parley::cli {

template Simulator simulator_of<Erased>(const ErasedConfig&, const faults::FaultPlan&);
template VerbResult simulate<Erased>(const Experiment&, const VerbOptions&);
template int run_protocol_node<Erased>(const Experiment&, const NodeOptions&);
template std::unique_ptr<store::Session> open_session<Erased>(boost::asio::io_context&, const Experiment&,
                                                              const NodeOptions&, store::Session::Callbacks);

}  // namespace parley::cli
