// `gateway`: a replicated store for programs outside.
#include <fmt/format.h>
#include <memory>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/node/cluster_rules.hpp"
#include "deploy/store/store_cluster.hpp"
#include "deploy/store/store_command.hpp"
#include "net/store/gateway/http_gateway.hpp"
#include "net/store/gateway/line_server.hpp"
#include "net/tcp/listen.hpp"
#include "support/error.hpp"
#include "targets/protocol/verbs.hpp"

namespace parley::targets {
namespace {

std::string at_port(tcp::Address address, std::uint16_t port) {
  address.port = port;
  return tcp::to_text(address);
}

store::GatewayOptions read_access(const deploy::StoreCommand& command) {
  store::GatewayOptions options{.hosts = {.check_host = true}};
  for (const std::string& host : command.allowed_hosts) {
    const std::optional<std::string> name = http::host_name(host);
    if (!name)
      throw InputError("command line", "--allow-host", "expected a host name such as kv.example, found " + host);
    options.hosts.allowed.push_back(*name);
  }
  if (!command.token_file.empty()) options.token = http::read_token_file(command.token_file.string());
  return options;
}

void require_token_beyond_loopback(const std::string& option, const std::string& address) {
  if (!address.empty() && !tcp::is_loopback(tcp::parse_address(address, option, "")))
    throw InputError(
        "command line", option,
        "expected a loopback address, or --token-file: whoever reaches " + address + " could read and write the store");
}

}  // namespace

VerbOutcome serve_store(const VerbCall& call) {
  const Command& command = call.command;
  const deploy::GatewayCommand& given = command.own<deploy::GatewayCommand>();
  if (given.http.empty() && given.lines.empty())
    throw InputError("command line", "gateway", "expected --http HOST:PORT, --lines HOST:PORT or both");
  store::GatewayOptions options = read_access(command.own<deploy::StoreCommand>());
  if (options.token.empty()) {
    require_token_beyond_loopback("--http", given.http);
    require_token_beyond_loopback("--lines", given.lines);
  }
  deploy::StoreCluster cluster(command, call.stop);
  options.quorum = deploy::quorum_of(cluster.cluster());
  options.stake = deploy::stake_quorum_of(cluster.cluster());
  const store::ServerLimits limits{.text_bytes = cluster.text_bytes()};
  std::unique_ptr<store::HttpGateway> http;
  std::unique_ptr<store::LineServer> lines;
  if (!given.http.empty()) {
    const tcp::Address address = tcp::parse_address(given.http, "--http", "");
    http = std::make_unique<store::HttpGateway>(cluster.io(), address, cluster.pool(), limits, options);
    call.listener.answer(fmt::format("http://{}/kv/KEY\n", at_port(address, http->port())));
  }
  if (!given.lines.empty()) {
    const tcp::Address address = tcp::parse_address(given.lines, "--lines", "");
    lines = std::make_unique<store::LineServer>(cluster.io(), address, cluster.pool(), limits, options.token);
    call.listener.answer(fmt::format("lines {}\n", at_port(address, lines->port())));
  }
  const auto begin = std::chrono::steady_clock::now();
  cluster.run(command.own<deploy::ClusterCommand>().seconds, [&] {
    if (http) http->stop();
    if (lines) lines->stop();
  });
  if (!cluster.failure().empty()) throw EnvironmentError(cluster.failure());
  VerbResult result = command.own<deploy::StoreCommand>().traces ? cluster.judge() : VerbResult();
  result.verb = command.verb;
  result.file = cluster.experiment().file.string();
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  const store::PoolMetrics metrics = cluster.pool().metrics();
  result.metrics["requests"] = static_cast<double>(metrics.asked);
  result.metrics["answers"] = static_cast<double>(metrics.answered);
  return {std::move(result)};
}

}  // namespace parley::targets
