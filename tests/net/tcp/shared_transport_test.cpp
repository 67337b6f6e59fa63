// Groups of nodes that share one connection.
#include "net/tcp/shared_transport.hpp"

#include <array>
#include <gtest/gtest.h>

#include "deploy/cluster/cluster_folder.hpp"
#include "net/tcp/listen.hpp"
#include "support/error.hpp"
#include "tests/net/tcp/fleet.hpp"

namespace parley::tcp::test {
namespace {

struct SenderLog : TransportHandler {
  void on_frame(PeerIndex from, ByteView /*frame*/) override { senders.push_back(from); }
  std::vector<PeerIndex> senders;
};

// Nodes 0 and 1 in one group, 2 and 3 in another.
FleetKeys two_groups() {
  FleetKeys keys = make_keys(4, 0, std::chrono::milliseconds(1));
  keys.cluster.groups = {2, 2};
  keys.cluster.addresses = deploy::loopback_addresses(4);
  return keys;
}

TEST(SharedTransport, RoutesInOrderAndDropsFramesInAnotherGroupsName) {
  boost::asio::io_context io;
  const FleetKeys keys = two_groups();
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
  const FleetKeys keys = two_groups();
  EXPECT_THROW(SharedTransport(io, keys.cluster, keys.identities[1], 1), InputError);
  nlohmann::json file = to_json(keys.cluster);
  file.erase("limits");
  EXPECT_EQ(parse_cluster(file.dump(), "cluster.json").groups, keys.cluster.groups);
  file["groups"] = {2, 1};
  EXPECT_THROW(parse_cluster(file.dump(), "cluster.json"), InputError);
}

// The kernel picks only ports that it could bind without SO_REUSEADDR.
TEST(LoopbackAddresses, StayReservedUntilTheirListenersStart) {
  using Tcp = boost::asio::ip::tcp;
  boost::asio::io_context io;
  for (const Address& address : deploy::loopback_addresses(8)) {
    Tcp::acceptor stranger(io, Tcp::v4());
    boost::system::error_code error;
    stranger.bind({boost::asio::ip::address_v4::loopback(), address.port}, error);
    EXPECT_EQ(error, boost::asio::error::address_in_use);
    Acceptor listener(io);
    EXPECT_NO_THROW(listener.open(address));
  }
}

}  // namespace
}  // namespace parley::tcp::test
