// The verb `node`: one process of a cluster, with its log, its trace and its results in one folder.
#include "net/tcp/node.hpp"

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
#include "protocols/core/problems/log_output.hpp"
#include "support/environment.hpp"
#include "support/streams.hpp"
#include "verbs/core/hosted.hpp"

namespace parley::deploy {
namespace {

using MixedProcess = faults::Mixed<Erased>;
using MixedNode = tcp::Node<MixedProcess>;

// Timers are known by name, since the protocol is erased. Empty for one of a fault strategy.
std::string text_of_timer(const MixedProcess::Timer& timer) {
  const auto* own = std::get_if<faults::FaceTimer<Erased>>(&timer);
  return own != nullptr ? to_text(own->timer) : "";
}

// Null unless a launcher offers requests. The callbacks own it.
RequestTaker* add_taker(const ErasedConfig& config, const NodeOptions& options, const NodeSetup& setup,
                        MixedNode::Callbacks& callbacks) {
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

NodeControls control_new_node(const faults::MixedConfig<Erased>& config, const NodeOptions& options,
                              const NodeSetup& setup, MixedNode::Callbacks callbacks) {
  tcp::NodeOptions links = setup.options;
  links.traces_stop = !options.reports_start;
  std::shared_ptr<Follower<MixedProcess>> follower;
  if (options.reports_start && !variable_or(kFollowsVariable).empty()) {
    follower = std::make_shared<Follower<MixedProcess>>(setup.run.io(), options.cluster.parent_path() / kCueFile,
                                                        ProcessId{setup.id}, value_ops_of<MixedProcess>(config));
    follower->take_over(callbacks);
    links.awaits_boot = true;
  }
  RequestTaker* taker = add_taker(config.honest, options, setup, callbacks);
  const auto node = std::make_shared<MixedNode>(setup.run.io(), config, setup.cluster, setup.identity, setup.id,
                                                std::move(links), std::move(callbacks));
  if (follower) follower->start(*node);
  if (taker != nullptr)
    taker->start([own = node.get()] { return own->local().up && own->takes_request(); },
                 [own = node.get()](Erased::Message request) { own->submit(std::move(request)); });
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
        const auto matches = [name](const auto& timer) { return text_of_timer(timer).starts_with(name); };
        return node->fire_matching(matches, std::move(choices));
      }};
}

}  // namespace

int run_loaded_node(const Experiment& experiment, const NodeOptions& options) {
  if (const verbs::HostedProtocol* hosted = verbs::hosted_protocol()) hosted->prepare_node(options.reports_start);
  faults::MixedConfig<Erased> config = modules::mixed_config<Erased>(experiment);
  const problems::OperationRule rule = problems::operation_rule<Erased>(config.honest);
  const bool is_log = problems::is_log_output(*config.honest.table().values[value_slot::kOutput].type);
  return run_node_group(
      experiment, options, MixedProcess::correct(config), process_count(config), [&](const NodeSetup& setup) {
        NodeRun& run = setup.run;
        MixedNode::Callbacks callbacks;
        if (options.reports_start) config.acts = &run.acts();
        callbacks.on_failed_handler = [&run](const world::FailedStep& failed) { run.end_at(failed); };
        callbacks.on_output = [&run, rule, is_log, self = ProcessId{setup.id}](const MixedProcess::Output& output) {
          run.count_output(self, rule, problems::mark_of<Erased::Problem>(rule, self, output));
          if (const auto* entry = is_log ? problems::log_output_if<problems::Applied>(output) : nullptr)
            run.count_applied(self, *entry);
          if (run.tells_outputs()) return run.report_output(to_text(output));
          if (const std::size_t kind = faults::kind_index(output); run.may_print(kind))
            run.print_if_awaited(kind, to_text(output));
        };
        callbacks.on_failure = [&run](const std::string& why) { run.fail(why); };
        callbacks.on_notice = setup.on_notice;
        const auto start = std::make_shared<StartUp>(setup.cluster, setup.id, facts_of<Erased>(config.honest),
                                                     experiment.document, files_of_node(options, setup.id));
        if (!start->warning().empty()) support::complain("warning: " + start->warning());
        StartUp::attach(start, callbacks, &text_of_timer);
        return control_new_node(config, options, setup, std::move(callbacks));
      });
}

}  // namespace parley::deploy
