// `up`: a whole local cluster, judged by deploy/cluster/judge.hpp.
#include <algorithm>
#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/cluster_folder.hpp"
#include "deploy/cluster/judge.hpp"
#include "deploy/cluster/local_cluster.hpp"
#include "deploy/cluster/run_cluster.hpp"
#include "modules/loaded.hpp"
#include "net/cluster/shell_words.hpp"
#include "net/tcp/listen.hpp"
#include "support/error.hpp"
#include "targets/protocol/up_finding.hpp"
#include "targets/protocol/verbs.hpp"
#include "verbs/command/experiment_of_command.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/sweep/quantas/quantas.hpp"
#include "verbs/sweep/sweep_command.hpp"

namespace parley::targets {

namespace {

// At once, and not when the first node has ended for it.
void require_free_ports(const tcp::Address& first, std::uint32_t processes) {
  boost::asio::io_context io;
  for (std::uint32_t id = 0; id < processes; ++id)
    tcp::Acceptor(io).open({first.host, static_cast<std::uint16_t>(first.port + id)});
}

// Where process 0 is to answer; the others do at the ports behind.
tcp::Address first_metrics(const std::string& text, std::uint32_t processes) {
  constexpr std::uint32_t kLastPort = 65'535;
  const tcp::Address first = tcp::parse_address(text, "--metrics", "");
  if (first.port + processes - 1 > kLastPort)
    throw InputError("command line", "--metrics",
                     fmt::format("expected a port up to {}, as {} processes need one each, found {}",
                                 kLastPort + 1 - processes, processes, first.port));
  return first;
}

std::vector<tcp::Address> ssh_addresses(const Experiment& experiment) {
  std::vector<tcp::Address> addresses;
  for (const Place& host : experiment.place().require("deploy").require("hosts").elements()) {
    addresses.push_back(tcp::parse_address(host.text(), host.file(), host.path()));
    if (!cluster::is_host_name(addresses.back().host))
      host.fail("expected a host name or an IP address before the port, found " + host.json().dump());
  }
  return addresses;
}

// scp takes a relative path for an option if it begins with '-', and for a remote file if it has a colon.
std::string scp_source(const std::filesystem::path& path) {
  const std::string text = path.string();
  return path.is_relative() && (text.starts_with('-') || text.find(':') != std::string::npos) ? "./" + text : text;
}

// The commands that bring every process its files and start it. Those that only dial run on the last node's host; where
// they are sessions of a store, one gateway has them all.
VerbOutcome tell_commands(const VerbCall& call, const Experiment& experiment, const ProtocolEntry& entry) {
  const Command& command = call.command;
  const std::uint32_t processes = entry.processes(experiment);
  if (experiment.deploy.hosts.empty())
    experiment.place().fail_at("deploy", "expected member hosts: --ssh needs an address for each node");
  if (verbs::hosted_protocol() != nullptr)
    throw InputError("command line", "--ssh", "expected a protocol in C++; --hosts copies any other to the hosts");
  const std::vector<tcp::Address> addresses = ssh_addresses(experiment);
  // The remote shell splits the words after the host again; they are constants and numbers.
  const auto print = [&](const std::vector<std::string>& words) {
    call.listener.answer(cluster::shell_line(words) + '\n');
  };
  const std::vector<std::string> source = modules::user_module_arguments();
  const auto print_start = [&](std::vector<std::string> words) {
    if (!source.empty()) words.insert(words.end(), {"--source", "parley/protocol.so"});
    print(words);
  };
  const std::filesystem::path folder = command.out / "cluster";
  if (std::filesystem::exists(folder / "keys"))
    throw EnvironmentError((folder / "keys").string() +
                           " holds keys that may be in use: move them away, or choose another folder with --out");
  deploy::make_cluster_folder(experiment, processes, addresses, folder,
                              command.seed.value_or(experiment.seed.value_or(1)));
  for (std::uint32_t id = 0; id < processes; ++id) {
    const std::string& host = addresses[std::min<std::size_t>(id, addresses.size() - 1)].host;
    const std::string copied = host.find(':') == std::string::npos ? host : "[" + host + "]";  // as scp has it
    print({"ssh", host, "mkdir", "-m", "700", "-p", "parley/keys"});
    print({"scp", scp_source(folder / "cluster.json"), copied + ":parley/"});
    print({"scp", "-p", scp_source(folder / "keys" / fmt::format("{}.key", id)), copied + ":parley/keys/"});
    if (!source.empty()) print({"scp", scp_source(source.back()), copied + ":parley/protocol.so"});
    if (id < experiment.n || !deploy::serves_outside(experiment, entry)) {
      print_start({"ssh", host, "parley", "node", "--cluster", "parley/cluster.json", "--id", std::to_string(id),
                   "--out", "parley/run"});
    } else if (id + 1 == processes) {
      print_start({"ssh", host, "parley", "gateway", "--cluster", "parley/cluster.json", "--http", "127.0.0.1:8080",
                   "--out", "parley/gateway"});
    }
  }
  return only_status(experiment::kExitHolds);
}

}  // namespace

VerbOutcome up_protocol(const VerbCall& call) {
  const auto& [command, stop, listener] = call;
  if (names_finding(command)) return {run_up_finding(command, stop)};
  const std::filesystem::path& file = command.files.front();
  const nlohmann::json document = verbs::document_of(command);
  if (experiment::is_quantas(document)) return modules::plugin<QuantasPlugin>().up(call, document);
  if (command.runs || !command.own<verbs::SweepCommand>().only.empty())
    throw InputError("command line", command.runs ? "--runs" : "--only",
                     "`up` takes this for sweeps, QUANTAS documents and --hosts only");
  Experiment experiment = experiment::parse_experiment(document, file);
  const ProtocolEntry& entry = verbs::find_protocol(experiment);
  entry.validate(experiment);
  verbs::refuse_missing_links(entry, experiment);
  const deploy::ClusterCommand& given = command.own<deploy::ClusterCommand>();
  if (given.ssh) return tell_commands(call, experiment, entry);
  if (const std::string obstacle = deploy::why_too_large(experiment, entry); !obstacle.empty())
    throw InputError(file.string(), "/n", obstacle);
  deploy::LocalClusterOptions cluster_options;
  cluster_options.netns = given.netns;
  cluster_options.whole_time = deploy::serves_outside(experiment, entry);
  if (!given.metrics.empty()) {
    cluster_options.metrics = first_metrics(given.metrics, entry.processes(experiment));
    if (!given.netns) require_free_ports(*cluster_options.metrics, entry.processes(experiment));
  }
  return {.result = deploy::run_cluster(experiment, entry, verbs::verb_options(command, experiment, stop),
                                        command.out / "up", given.seconds, cluster_options, listener.watch_cluster()),
          .page = VerbOutcome::Page::kRealRun};
}

}  // namespace parley::targets
