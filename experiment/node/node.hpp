// The verb `node`: one process of a cluster, with its log, its trace and its results in one folder.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "experiment/engines/instance.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "experiment/node/first_start.hpp"
#include "experiment/node/node_group.hpp"
#include "net/tcp/node.hpp"
#include "protocols/consensus/raft/folder.hpp"

namespace parley::cli {

namespace node_detail {

// Operations that this process began and ended, by what its outputs say; a protocol whose problem names no operations
// has one a deliver, begun when the process started.
template <class Problem, class Output>
void count_operation(const Output& output, OperationLog& log) {
  if constexpr (walk_detail::IsErased<Output>) {
    if (!output.table().facts.has_operations) return log.end_of_start();
  }
  if constexpr (requires { Problem::operation_of(output); }) {
    if (const auto operation = Problem::operation_of(output))
      operation->ends ? log.end(operation->id) : log.begin(operation->id);
  } else {
    log.end_of_start();
  }
}

// By name, since the protocol may be erased.
template <Process P>
bool is_confirmation(const typename faults::Mixed<P>::Timer& timer) {
  const auto* own = std::get_if<faults::FaceTimer<P>>(&timer);
  return own != nullptr && to_text(own->timer).starts_with(names::type_name<raft::FirstStartConfirmed>());
}

}  // namespace node_detail

template <Process P>
int run_protocol_node(const Experiment& experiment, const NodeOptions& options) {
  using M = faults::Mixed<P>;
  const faults::MixedConfig<P> config = mixed_config<P>(experiment);
  return run_node_group(experiment, options, M::correct(config), process_count(config), [&](const NodeSetup& setup) {
    NodeRun& run = setup.run;
    typename tcp::Node<M>::Callbacks callbacks;
    callbacks.on_output = [&run, &operations = setup.operations](const typename M::Output& output) {
      node_detail::count_operation<typename P::Problem>(output, operations);
      if (run.tells_outputs()) return run.report_output(to_text(output));
      if (const std::size_t kind = faults::kind_index(output); run.may_print(kind))
        run.print_if_awaited(kind, to_text(output));
    };
    callbacks.on_failure = [&run](const std::string& why) { run.fail(why); };
    callbacks.on_notice = setup.on_notice;
    const auto first_start = std::make_shared<FirstStart>(experiment, setup.cluster, options, setup.id);
    callbacks.first_choices = [first_start, &operations = setup.operations] {
      operations = OperationLog();  // the wait for links is no part of a latency
      return first_start->choices();
    };
    callbacks.may_fire = [first_start](const typename M::Timer& timer) {
      return !first_start->is_guarded() || !node_detail::is_confirmation<P>(timer) || first_start->is_confirmed();
    };
    const auto node = std::make_shared<tcp::Node<M>>(run.io(), config, setup.cluster, setup.identity, setup.id,
                                                     setup.options, std::move(callbacks));
    return NodeControls{
        [node] { node->start(); },
        [node](std::chrono::milliseconds limit, std::function<void()> done) { node->stop(limit, std::move(done)); },
        [node] { return node->metrics(); },
        [node](tcp::PeerIndex to, ByteView notice) { node->send_notice(to, notice); }};
  });
}

}  // namespace parley::cli
