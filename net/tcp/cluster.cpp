#include "net/tcp/cluster.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>

#include <boost/asio/ip/address.hpp>

#include "support/document_file.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/place.hpp"
#include "support/text_file.hpp"

namespace parley::tcp {
namespace {

using support::Place;
using nlohmann::json;

VerifyKey read_key(const Place& place) {
  const auto key = parse_public_key(place.text());
  if (!key) place.fail("expected 64 hexadecimal digits, as `parley keygen` prints them");
  if (!channel_key(*key)) place.fail("expected an Ed25519 public key, as `parley keygen` prints them");
  return *key;
}

// Former keys count too: whoever holds one could sign for two processes, or use a key that was given up.
VerifyKey read_unused_key(std::set<VerifyKey>& used, const Place& place) {
  const VerifyKey key = read_key(place);
  if (!used.insert(key).second) place.fail("expected a key of its own for every process; this one occurs twice");
  return key;
}

void read_former_keys(Cluster& cluster, std::set<VerifyKey>& used, const Place& process) {
  const auto read = [&](std::string_view member, std::vector<VerifyKey> FormerKeys::*list) {
    const std::optional<Place> keys = process.find(member);
    if (!keys) return;
    for (const Place& place : keys->elements()) {
      const VerifyKey key = read_unused_key(used, place);
      (cluster.former_keys[static_cast<PeerIndex>(cluster.size() - 1)].*list).push_back(key);
    }
  };
  read("retired_keys", &FormerKeys::retired);
  read("revoked_keys", &FormerKeys::revoked);
}

const VerifyKey& first_key(const Cluster& cluster, std::size_t process) {
  const auto former = cluster.former_keys.find(static_cast<PeerIndex>(process));
  if (former == cluster.former_keys.end()) return cluster.keys[process];
  if (!former->second.revoked.empty()) return former->second.revoked.front();
  return former->second.retired.empty() ? cluster.keys[process] : former->second.retired.front();
}

void add_process(Cluster& cluster, std::set<VerifyKey>& used, const Place& process, Address address) {
  const VerifyKey key = read_unused_key(used, process.require("public_key"));
  const auto same = [&](const Address& other) { return other.host == address.host && other.port == address.port; };
  if (!address.host.empty() && std::any_of(cluster.addresses.begin(), cluster.addresses.end(), same)) {
    process.fail_at("address", "expected an address of its own for every node; this one occurs twice");
  }
  cluster.keys.push_back(key);
  cluster.addresses.push_back(std::move(address));
  read_former_keys(cluster, used, process);
}

void read_processes(Cluster& cluster, const Place& document) {
  const Place list = document.require("nodes");
  const std::vector<Place> nodes = list.elements();
  if (nodes.empty()) list.fail("expected at least one node");
  std::set<VerifyKey> used;
  for (const Place& node : nodes) {
    node.only({"address", "public_key", "retired_keys", "revoked_keys"});
    const Place address = node.require("address");
    add_process(cluster, used, node, parse_address(address.text(), cluster.file, address.path()));
  }
  cluster.node_count = nodes.size();
  const std::optional<Place> clients = document.find("clients");
  if (!clients) return;
  for (const Place& client : clients->elements()) {
    client.only({"public_key", "retired_keys", "revoked_keys"});
    add_process(cluster, used, client, {});
  }
}

std::vector<std::uint32_t> read_groups(const Place& list, std::size_t total, const std::string& members) {
  std::vector<std::uint32_t> sizes;
  std::size_t sum = 0;
  for (const Place& size : list.elements()) sum += sizes.emplace_back(static_cast<std::uint32_t>(size.whole(1, total)));
  if (sum != total) list.fail("expected sizes that add up to the number of " + members);
  return sizes;
}

void read_limits(Cluster& cluster, const Place& place) {
  place.only({"queue_bytes", "max_frame", "bytes_per_second", "handshakes_per_second", "idle_timeout_ms",
              "ping_interval_ms", "max_state"});
  TransportConfig& limits = cluster.limits;
  constexpr std::uint64_t kGiga = std::uint64_t{1} << 30;
  const auto whole = [&](std::string_view member, std::uint64_t least, std::uint64_t most, std::uint64_t otherwise) {
    const std::optional<Place> found = place.find(member);
    return found ? found->whole(least, most) : otherwise;
  };
  const auto milliseconds = [&](std::string_view member, std::chrono::milliseconds otherwise) {
    return std::chrono::milliseconds(whole(member, 10, 3600000, static_cast<std::uint64_t>(otherwise.count())));
  };
  limits.queue_bytes = whole("queue_bytes", 1024, kGiga, limits.queue_bytes);
  limits.max_frame = whole("max_frame", 1024, kGiga, limits.max_frame);
  cluster.max_state = whole("max_state", 1024, kGiga * 1024, cluster.max_state);
  const auto rate = static_cast<std::uint64_t>(limits.bytes_per_second);
  limits.bytes_per_second = static_cast<double>(whole("bytes_per_second", 0, kGiga * 1024, rate));
  const auto handshakes = static_cast<std::uint64_t>(limits.handshakes_per_second);
  limits.handshakes_per_second = static_cast<double>(whole("handshakes_per_second", 1, 1000000, handshakes));
  limits.idle_timeout = milliseconds("idle_timeout_ms", limits.idle_timeout);
  limits.ping_interval = milliseconds("ping_interval_ms", limits.ping_interval);
  if (limits.ping_interval * 2 > limits.idle_timeout)
    place.fail_at("ping_interval_ms", "expected at most half of idle_timeout_ms");
}

json limits_to_json(const TransportConfig& limits) {
  return {{"queue_bytes", limits.queue_bytes},
          {"max_frame", limits.max_frame},
          {"bytes_per_second", static_cast<std::uint64_t>(limits.bytes_per_second)},
          {"handshakes_per_second", static_cast<std::uint64_t>(limits.handshakes_per_second)},
          {"idle_timeout_ms", limits.idle_timeout.count()},
          {"ping_interval_ms", limits.ping_interval.count()}};
}

}  // namespace

Address parse_address(std::string_view text, const std::string& file, const std::string& place) {
  const auto refuse = [&] {
    throw InputError(
        file, place,
        "must be host:port or [IPv6]:port with a port from 1 to 65535, found " + support::write_json(text));
  };
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) refuse();
  std::string_view host = text.substr(0, colon);
  const std::string_view port_text = text.substr(colon + 1);
  if (host.size() >= 2 && host.front() == '[' && host.back() == ']') {
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    refuse();
  }
  unsigned port = 0;
  const auto [end, error] = std::from_chars(port_text.data(), port_text.data() + port_text.size(), port);
  if (error != std::errc() || end != port_text.data() + port_text.size() || port == 0 || port > 65535) refuse();
  if (host.empty() || host.find_first_of(" \t\r\n/[]") != std::string_view::npos) refuse();
  return {std::string(host), static_cast<std::uint16_t>(port)};
}

std::string to_text(const Address& address) {
  const bool v6 = address.host.find(':') != std::string::npos;
  return (v6 ? "[" + address.host + "]" : address.host) + ":" + std::to_string(address.port);
}

PeerIndex Cluster::group_end(PeerIndex node) const {
  PeerIndex end = node < node_count ? 0 : static_cast<PeerIndex>(node_count);
  for (const std::uint32_t count : node < node_count ? groups : client_groups) {
    end += count;
    if (node < end) return end;
  }
  return node + 1;
}

PeerIndex Cluster::index_of(const VerifyKey& key) const {
  const auto found = std::find(keys.begin(), keys.end(), key);
  if (found == keys.end()) {
    throw InputError(file, "/nodes", "expected a process with public key " + to_text(key) + ", that of the secret key");
  }
  return static_cast<PeerIndex>(found - keys.begin());
}

std::string Cluster::terms() const {
  json agreed{{"protocol", protocol},    {"parameters", parameters},      {"topology", topology},
              {"tick_ms", tick.count()}, {"max_frame", limits.max_frame}, {"keys", json::array()}};
  for (std::size_t node = 0; node < node_count; ++node) agreed["keys"].push_back(to_text(first_key(*this, node)));
  if (!coin.is_null()) agreed["coin"] = coin;
  return support::write_json(agreed);
}

// An own address may say "all of this host"; nobody can dial that, or a group.
TransportConfig Cluster::transport_config(PeerIndex own) const {
  if (has_groups()) throw InputError(file, "/groups", "only `parley node` can join a cluster that has groups");
  for (PeerIndex peer = 0; peer < node_count; ++peer) {
    boost::system::error_code is_name;
    const auto address = boost::asio::ip::make_address(addresses[peer].host, is_name);
    if (peer != own && !is_name && (address.is_unspecified() || address.is_multicast()))
      throw InputError(file, "/nodes/" + std::to_string(peer) + "/address",
                       "expected an address at which this node can be reached, found " + to_text(addresses[peer]));
  }
  TransportConfig config = limits;
  config.peers = addresses;
  config.node_count = node_count;
  if (own < node_count) config.listen = addresses[own];
  return config;
}

Cluster parse_cluster(std::string_view text, const std::string& file) {
  const json document = support::parse_json(text, file);
  const Place root(document, file);
  root.only({"cluster", "nodes", "clients", "protocol", "parameters", "beyond_resilience", "topology", "faults",
             "network", "tick_ms", "groups", "limits", "coin", "client_groups", "kernels"});
  Cluster cluster;
  cluster.file = file;
  const Place id = root.require("cluster");
  cluster.id = id.text();
  if (cluster.id.empty() || cluster.id.size() > 200) id.fail("expected a name of 1 to 200 bytes");
  read_processes(cluster, root);
  if (const auto groups = root.find("groups")) cluster.groups = read_groups(*groups, cluster.node_count, "nodes");
  if (const auto groups = root.find("client_groups"))
    cluster.client_groups = read_groups(*groups, cluster.size() - cluster.node_count, "clients");
  if (const auto kernels = root.find("kernels")) cluster.kernels = read_kernel_settings(*kernels);
  cluster.protocol = root.require("protocol").text();
  if (const auto parameters = root.find("parameters")) {
    parameters->members();  // an object
    cluster.parameters = parameters->json();
  }
  if (const auto beyond = root.find("beyond_resilience")) cluster.beyond_resilience = beyond->flag();
  if (const auto topology = root.find("topology")) cluster.topology = topology->json();
  if (const auto faults = root.find("faults")) cluster.faults = faults->json();
  if (const auto network = root.find("network")) cluster.network = network->json();
  if (const auto coin = root.find("coin")) cluster.coin = coin->json();
  const auto tick = root.find("tick_ms");
  cluster.tick = std::chrono::milliseconds(tick ? tick->whole(1, 60000) : 10);
  // A Byzantine peer can make a node hold max_state bytes, so only stores have that by default.
  if (cluster.parameters.value("text_bytes", json(0)) == 0) cluster.max_state = 0;
  if (const auto limits = root.find("limits")) read_limits(cluster, *limits);
  return cluster;
}

Cluster read_cluster(const std::string& path) {
  return parse_cluster(support::normalize_text(support::read_file(path)), path);
}

json to_json(const Cluster& cluster) {
  json document{{"cluster", cluster.id},
                {"protocol", cluster.protocol},
                {"parameters", cluster.parameters},
                {"tick_ms", cluster.tick.count()},
                {"limits", limits_to_json(cluster.limits)},
                {"nodes", json::array()}};
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    json process{{"public_key", to_text(cluster.keys[i])}};
    if (i < cluster.node_count) process["address"] = to_text(cluster.addresses[i]);
    if (const auto former = cluster.former_keys.find(static_cast<PeerIndex>(i)); former != cluster.former_keys.end()) {
      for (const VerifyKey& key : former->second.retired) process["retired_keys"].push_back(to_text(key));
      for (const VerifyKey& key : former->second.revoked) process["revoked_keys"].push_back(to_text(key));
    }
    document[i < cluster.node_count ? "nodes" : "clients"].push_back(std::move(process));
  }
  if (cluster.max_state != 0 && cluster.max_state != Cluster::kDefaultMaxState)
    document["limits"]["max_state"] = cluster.max_state;
  if (!cluster.groups.empty()) document["groups"] = cluster.groups;
  if (!cluster.client_groups.empty()) document["client_groups"] = cluster.client_groups;
  if (cluster.kernels.threads) document["kernels"]["threads"] = *cluster.kernels.threads;
  if (cluster.kernels.device_from) document["kernels"]["device_from"] = *cluster.kernels.device_from;
  if (cluster.beyond_resilience) document["beyond_resilience"] = true;
  if (!cluster.topology.is_null()) document["topology"] = cluster.topology;
  if (!cluster.coin.is_null()) document["coin"] = cluster.coin;
  if (!cluster.faults.is_null()) document["faults"] = cluster.faults;
  if (!cluster.network.is_null()) document["network"] = cluster.network;
  return document;
}

}  // namespace parley::tcp
