// Gives servers of a new store the same initial values, for catch_up.py: writing a gigabyte through PBFT or HotStuff
// takes far longer than the catch-up that is measured. A server that starts empty must first miss a checkpoint.
#include <cstdint>
#include <exception>
#include <filesystem>
#include <iostream>
#include <stdexcept>
#include <string>
#include <utility>

#include "net/tcp/node.hpp"
#include "net/tcp/wal.hpp"
#include "protocols/consensus/hotstuff/hotstuff.hpp"
#include "protocols/consensus/pbft/pbft.hpp"
#include "protocols/consensus/raft/raft.hpp"
#include "support/error.hpp"

namespace parley::bench {
namespace {

// The keys and values of catch_up.py.
PagedMap make_values(std::uint64_t keys, std::size_t value_bytes) {
  PagedMap values;
  for (std::uint64_t key = 0; key < keys; ++key) {
    std::string value = std::to_string(key);
    value.resize(value_bytes, '.');
    values.insert_or_assign("k" + std::to_string(key), std::move(value));
  }
  return values;
}

Bytes empty_snapshot(const tcp::Cluster& cluster) {
  if (cluster.protocol == raft::Protocol::kName) return encode(tcp::LoggedState<raft::Protocol>{});
  if (cluster.protocol == pbft::Protocol::kName) return encode(tcp::LoggedState<pbft::Protocol>{});
  if (cluster.protocol == hotstuff::Protocol::kName) return encode(tcp::LoggedState<hotstuff::Protocol>{});
  throw InputError(cluster.file, "/protocol", "expected raft, pbft or hotstuff");
}

// The store is the only PagedMap in each protocol's durable state, so it has position 0.
void write_log(const tcp::Cluster& cluster, std::uint32_t server, const PagedMap& values) {
  const std::string id = std::to_string(server);
  const std::filesystem::path folder = std::filesystem::path(cluster.file).parent_path() / id / ("data-" + id);
  if (std::filesystem::exists(folder)) throw EnvironmentError(folder.string() + ": expected no log yet");
  const tcp::WalIdentity identity{cluster.id + " (" + cluster.protocol + ")", server};
  tcp::WalRecovery recovery;
  tcp::WalFile file(folder, identity, recovery);
  file.pages().end_recovery();
  tcp::WalEncoder encoder(identity, recovery);
  encoder.snapshot(tcp::encode_reference({{0, values}}, empty_snapshot(cluster)));
  encoder.refer_to(values);
  if (file.write(encoder.take()) != tcp::WalStatus::kOk) throw EnvironmentError(folder.string() + ": cannot write");
}

}  // namespace
}  // namespace parley::bench

int main(int argc, char** argv) try {
  if (argc != 5) throw std::invalid_argument("usage: preload_store CLUSTER_FILE SERVERS KEYS VALUE_BYTES");
  const parley::tcp::Cluster cluster = parley::tcp::read_cluster(argv[1]);
  const parley::PagedMap values = parley::bench::make_values(std::stoull(argv[3]), std::stoull(argv[4]));
  for (std::uint32_t server = 0; server < std::stoul(argv[2]); ++server)
    parley::bench::write_log(cluster, server, values);
  return 0;
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 2;
}
