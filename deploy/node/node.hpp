// The verb `node`: one process of a cluster, with its log, its trace and its results in one folder.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "deploy/node/follower.hpp"
#include "deploy/node/node_group.hpp"
#include "deploy/node/request_taker.hpp"
#include "deploy/runtime/start_up.hpp"
#include "modules/instance.hpp"
#include "net/tcp/node.hpp"
#include "protocols/core/problems/log_output.hpp"
#include "support/environment.hpp"
#include "support/streams.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::deploy {

namespace node_detail {

// Timers are known by name, since the protocol may be erased. Empty for one of a fault strategy.
template <Process P>
std::string text_of_timer(const typename faults::Mixed<P>::Timer& timer) {
  const auto* own = std::get_if<faults::FaceTimer<P>>(&timer);
  return own != nullptr ? to_text(own->timer) : "";
}

template <Process P>
bool emits_log([[maybe_unused]] const typename P::Config& config) {
  if constexpr (ErasedProcess<P>) {
    return problems::is_log_output(*config.table().values[value_slot::kOutput].type);
  } else {
    return std::is_same_v<typename P::Output, problems::ReplicatedLogOutput>;
  }
}

template <Process P>
const problems::Applied* applied_in([[maybe_unused]] const typename P::Output& output) {
  if constexpr (ErasedProcess<P> || std::is_same_v<typename P::Output, problems::ReplicatedLogOutput>) {
    return problems::log_output_if<problems::Applied>(output);
  } else {
    return nullptr;
  }
}

// Null unless a launcher offers requests. The callbacks own it.
template <class Callbacks>
RequestTaker* add_taker(const ErasedConfig& config, const NodeOptions& options, const NodeSetup& setup,
                        Callbacks& callbacks) {
  const std::string offer = options.reports_start ? variable_or(kOfferVariable) : "";
  if (offer.empty()) return nullptr;
  const auto taker =
      std::make_shared<RequestTaker>(setup.run, options.cluster, config, ProcessId{setup.id}, read_offer(offer));
  callbacks.on_output = [taker, others = std::move(callbacks.on_output)](const Erased::Output& output) {
    taker->observe(output);
    others(output);
  };
  return taker.get();
}

template <Process P>
NodeControls make_node(const faults::MixedConfig<P>& config, const NodeOptions& options, const NodeSetup& setup,
                       typename tcp::Node<faults::Mixed<P>>::Callbacks callbacks) {
  using M = faults::Mixed<P>;
  tcp::NodeOptions links = setup.options;
  links.traces_stop = !options.reports_start;
  std::shared_ptr<Follower<M>> follower;
  if (options.reports_start && !variable_or(kFollowsVariable).empty()) {
    follower = std::make_shared<Follower<M>>(setup.run.io(), options.cluster.parent_path() / kCueFile,
                                             ProcessId{setup.id}, value_ops_of<M>(config));
    follower->take_over(callbacks);
    links.awaits_boot = true;
  }
  [[maybe_unused]] RequestTaker* taker = nullptr;
  if constexpr (std::is_same_v<P, Erased>) taker = add_taker(config.honest, options, setup, callbacks);
  const auto node = std::make_shared<tcp::Node<M>>(setup.run.io(), config, setup.cluster, setup.identity, setup.id,
                                                   std::move(links), std::move(callbacks));
  if (follower) follower->start(*node);
  if constexpr (std::is_same_v<P, Erased>) {
    if (taker != nullptr)
      taker->start([own = node.get()] { return own->local().up && own->takes_request(); },
                   [own = node.get()](Erased::Message request) { own->submit(std::move(request)); });
  }
  return NodeControls{
      [node] { node->start(); },
      [node](std::chrono::milliseconds limit, std::function<void()> done) { node->stop(limit, std::move(done)); },
      [node] { return node->metrics(); },
      [node](tcp::PeerIndex to, ByteView notice) { node->send_notice(to, notice); },
      [node] { return node->has_all_links(); },
      [node, follower] {
        if (!follower) node->begin();
      },
      [node](std::string_view name, std::vector<std::uint64_t> choices) {
        const auto matches = [name](const auto& timer) { return text_of_timer<P>(timer).starts_with(name); };
        return node->fire_matching(matches, std::move(choices));
      }};
}

}  // namespace node_detail

template <Process P>
int run_protocol_node(const Experiment& experiment, const NodeOptions& options) {
  using M = faults::Mixed<P>;
  faults::MixedConfig<P> config = modules::mixed_config<P>(experiment);
  const problems::OperationRule rule = problems::operation_rule<P>(config.honest);
  const bool is_log = node_detail::emits_log<P>(config.honest);
  return run_node_group(experiment, options, M::correct(config), process_count(config), [&](const NodeSetup& setup) {
    NodeRun& run = setup.run;
    typename tcp::Node<M>::Callbacks callbacks;
    if (options.reports_start) config.acts = &run.acts();
    callbacks.on_failed_handler = [&run](const world::FailedStep& failed) { run.end_at(failed); };
    callbacks.on_output = [&run, rule, is_log, self = ProcessId{setup.id}](const typename M::Output& output) {
      run.count_output(self, rule, problems::mark_of<typename P::Problem>(rule, self, output));
      if (const auto* entry = is_log ? node_detail::applied_in<P>(output) : nullptr) run.count_applied(self, *entry);
      if (run.tells_outputs()) return run.report_output(to_text(output));
      if (const std::size_t kind = faults::kind_index(output); run.may_print(kind))
        run.print_if_awaited(kind, to_text(output));
    };
    callbacks.on_failure = [&run](const std::string& why) { run.fail(why); };
    callbacks.on_notice = setup.on_notice;
    const auto start = std::make_shared<StartUp>(setup.cluster, setup.id, facts_of<P>(config.honest),
                                                 experiment.document, files_of_node(options, setup.id));
    if (!start->warning().empty()) support::complain("warning: " + start->warning());
    StartUp::attach(start, callbacks, &node_detail::text_of_timer<P>);
    return node_detail::make_node<P>(config, options, setup, std::move(callbacks));
  });
}

}  // namespace parley::deploy
