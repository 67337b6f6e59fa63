// A protocol that sends faster than its links carry is slowed down, and loses nothing.
#include <gtest/gtest.h>

#include "protocols/broadcast/bracha/bracha.hpp"
#include "tests/net/tcp/fleet.hpp"

namespace parley::tcp::pressure_testing {
namespace {

constexpr std::uint32_t kChunks = 400;

// When its timer is made to go off, a process sends itself all the orders at once, and for each a chunk to all others.
struct Pump : bracha::Protocol {
  struct Message {
    std::string chunk;
  };
  struct Timer {};

  static void on_start(const Config&, State&, Context<Pump>& context) { context.set_timer(Timer{}, Ticks{1U << 30}); }
  static void on_timer(const Config&, State&, const Timer&, Context<Pump>& context) {
    for (std::uint32_t order = 0; order < kChunks; ++order) context.send(context.self(), Message{});
  }
  static void on_message(const Config&, State&, ProcessId from, const Message&, Context<Pump>& context) {
    if (from == context.self()) context.broadcast(Message{std::string(std::size_t{64} << 10, 'x')});
  }
};

TEST(BackPressure, ThreeTimesWhatQueuesHoldArrivesAndWhoIsDownHoldsNobodyUp) {
  test::Fleet<Pump> fleet({.n = 4}, {});
  fleet.options().trace_bytes = 1;
  fleet.start_all();
  fleet.crash(3);
  Transport& transport = fleet.node(0).transport();
  ASSERT_TRUE(test::run_until(fleet.io, [&] { return transport.peer_up(1) && transport.peer_up(2); }));
  ASSERT_TRUE(fleet.node(0).fire_now({}, {}));
  ASSERT_TRUE(test::run_until(fleet.io, [&] { return fleet.node(0).metrics().delivered == kChunks; }));
  const std::vector<LinkMetrics> links = transport.metrics().peers;
  EXPECT_GT(links[3].dropped, 0U);
  for (const std::size_t needed : {1U, 2U}) {
    ASSERT_EQ(links[needed].dropped, 0U);
    EXPECT_TRUE(test::run_until(fleet.io, [&] { return fleet.node(needed).metrics().delivered == kChunks; }));
  }
}

}  // namespace
}  // namespace parley::tcp::pressure_testing
