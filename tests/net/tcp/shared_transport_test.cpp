// Groups of nodes that share one connection.
#include "net/tcp/shared_transport.hpp"

#include <array>
#include <gtest/gtest.h>

#include "support/error.hpp"
#include "tests/net/tcp/fleet.hpp"

namespace parley::tcp::test {
namespace {

struct SenderLog : TransportHandler {
  void on_frame(PeerIndex from, ByteView /*frame*/) override { senders.push_back(from); }
  std::vector<PeerIndex> senders;
};

// Nodes 0 and 1 in one group, 2 and 3 in another.
FleetKeys two_groups(boost::asio::io_context& io) {
  using Tcp = boost::asio::ip::tcp;
  FleetKeys keys = make_keys(4, 0, std::chrono::milliseconds(1));
  keys.cluster.groups = {2, 2};
  std::vector<Tcp::acceptor> free_ports;
  for (Address& address : keys.cluster.addresses)
    address.port =
        free_ports.emplace_back(io, Tcp::endpoint(boost::asio::ip::address_v4::loopback(), 0)).local_endpoint().port();
  return keys;
}

TEST(SharedTransport, RoutesInOrderAndDropsFramesInAnotherGroupsName) {
  boost::asio::io_context io;
  const FleetKeys keys = two_groups(io);
  std::array<SenderLog, 4> logs;
  SharedTransport low(io, keys.cluster, keys.identities[0], 0);
  SharedTransport high(io, keys.cluster, keys.identities[2], 2);
  for (PeerIndex node = 0; node < 4; ++node) (node < 2 ? low : high).attach(node, logs.at(node));
  high.start();
  low.start();
  for (const PeerIndex from : {1U, 2U, 99U, 0U}) EXPECT_TRUE(low.send(from, 3, as_bytes("remote")));
  EXPECT_TRUE(low.send(0, 1, as_bytes("local")));
  EXPECT_FALSE(low.send(0, 4, as_bytes("to nobody")));
  ASSERT_TRUE(run_until(io, [&] { return logs[3].senders.size() >= 2 && !logs[1].senders.empty(); }));
  EXPECT_EQ(logs[3].senders, (std::vector<PeerIndex>{1, 0}));
  EXPECT_EQ(logs[1].senders, std::vector<PeerIndex>{0});
  EXPECT_TRUE(logs[2].senders.empty());
}

TEST(SharedTransport, GroupsCoverAllNodesAndStartAtTheirFirst) {
  boost::asio::io_context io;
  const FleetKeys keys = two_groups(io);
  EXPECT_THROW(SharedTransport(io, keys.cluster, keys.identities[1], 1), InputError);
  nlohmann::json file = to_json(keys.cluster);
  file.erase("limits");
  EXPECT_EQ(parse_cluster(file.dump(), "cluster.json").groups, keys.cluster.groups);
  file["groups"] = {2, 1};
  EXPECT_THROW(parse_cluster(file.dump(), "cluster.json"), InputError);
}

}  // namespace
}  // namespace parley::tcp::test
