// The cluster file: what all processes of one deployment agree on. The same file goes to every host; secrets stay in
// each process's key file.
//
//   { "cluster": "name of this cluster",
//     "nodes":   [ {"address": "10.0.0.1:7001", "public_key": "64 hexadecimal digits"}, ... ],
//     "clients": [ {"public_key": "..."}, ... ],                  optional; clients dial and are not dialled
//     "protocol": "bracha", "parameters": { ... },                the parameters are checked by the protocol's reader
//     "beyond_resilience": true,                                  optional; as in an experiment, and so is
//     "topology": { ... },                                        who has a link to whom
//     "faults": { ... },                                          optional; checked by the faults reader
//     "network": { ... },                                         optional; what the links do besides, see shaper.hpp
//     "groups": [16, 16, 8],                                      optional; nodes per process, see shared_transport.hpp
//     "client_groups": [500, 500],                                optional; the same for clients
//     "kernels": { "threads": 3, "device_from": 64 },             optional; see kernel_settings.hpp
//     "tick_ms": 10,                                              one logical tick in milliseconds
//     "limits": { "queue_bytes": ..., "max_frame": ..., "bytes_per_second": ..., "handshakes_per_second": ...,
//                 "idle_timeout_ms": ..., "ping_interval_ms": ..., "max_state": ... } }   optional, as is each of them
//
// An address is host:port, with an IPv6 address in brackets ([::1]:7001). Process i is the i-th of nodes followed by
// clients. A process whose key was replaced also has "retired_keys", and later "revoked_keys": lists, oldest first.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "net/tcp/kernel_settings.hpp"
#include "net/tcp/transport_types.hpp"

namespace parley::tcp {

// Keys that a process had before. None of them opens a connection.
struct FormerKeys {
  std::vector<VerifyKey> retired;  // their signatures still count: stored certificates hold some
  std::vector<VerifyKey> revoked;
};

struct Cluster {
  static constexpr std::uint64_t kDefaultMaxState = std::uint64_t{2} << 30;

  std::string file;  // for messages
  std::string id;
  std::vector<Address> addresses;  // by process; those of clients are empty
  std::vector<VerifyKey> keys;     // by process
  std::size_t node_count = 0;
  std::string protocol;
  nlohmann::json parameters = nlohmann::json::object();
  bool beyond_resilience = false;
  nlohmann::json topology;  // null: complete
  nlohmann::json faults;    // null: none
  nlohmann::json network;   // null: links are as they are
  std::chrono::milliseconds tick{10};
  TransportConfig limits;  // its limits only
  // The sizes of consecutive groups of nodes that share a process; empty: each node has its own.
  std::vector<std::uint32_t> groups;
  std::map<PeerIndex, FormerKeys> former_keys = {};
  std::uint64_t max_state = kDefaultMaxState;  // memory for the pages of one state transfer
  nlohmann::json coin = {};                    // checked by coin_keys.hpp; null: none was dealt
  std::vector<std::uint32_t> client_groups = {};  // as `groups`, of the clients
  KernelSettings kernels = {};

  std::size_t size() const { return keys.size(); }
  bool has_groups() const { return !groups.empty() || !client_groups.empty(); }

  // One past the last node that shares a process with `node`.
  PeerIndex group_end(PeerIndex node) const;

  // The index whose key this is. Throws InputError when the cluster does not know it.
  PeerIndex index_of(const VerifyKey& key) const;

  // The transport's configuration for process `own`. A node listens at its own address.
  TransportConfig transport_config(PeerIndex own) const;
  Keyring keyring(const Identity& identity, PeerIndex own) const {
    return {file, identity, id, own, keys, terms(), own < node_count ? size() : node_count};
  }

  // What all processes must have alike, as text: protocol, parameters, topology, tick, longest frame, the nodes' keys.
  // A node counts with the first key it ever had, so that a new key can be rolled out one process at a time.
  // Addresses may differ, as one node can be reached at several, and what else is in the file is of one process alone.
  std::string terms() const;
};

// Both throw InputError with the JSON path, or line and column when the text is no JSON.
Cluster read_cluster(const std::string& path);
Cluster parse_cluster(std::string_view text, const std::string& file);

nlohmann::json to_json(const Cluster& cluster);

// "host:port" or "[v6]:port"; throws InputError at `place`.
Address parse_address(std::string_view text, const std::string& file, const std::string& place);
std::string to_text(const Address& address);

}  // namespace parley::tcp
