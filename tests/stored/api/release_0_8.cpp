// The API as release 0.8.0 documented it, where it goes beyond release_0_7.cpp. Never adapt this file to a change of
// Parley.
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "parley/count.hpp"
#include "parley/node.hpp"
#include "parley/protocol.hpp"
#include "parley/rapidcheck.hpp"
#include "parley/world.hpp"

namespace parley::user_of_0_8 {

struct Hello {
  std::uint32_t value = 0;
};

struct Quiet {
  static constexpr std::array kProperties{PropertyInfo{"quiet", PropertyKind::kAlways, "nobody hears 13"}};
  bool is_broken = false;

  void observe(ProcessId /*who*/, const Hello& hello) { is_broken |= hello.value == 13; }
  PropertySet broken() const { return PropertySet::of_if(is_broken, 0); }
};

struct Greeter {
  struct Config {
    Count n = 3;
    Count t = 0;
    std::uint32_t value = 1;
  };
  struct State {
    std::uint32_t heard = 0;
  };
  using Message = std::variant<Hello>;
  using Output = Hello;
  using Problem = Quiet;
  static constexpr std::string_view kName = "greeter";

  static State initial(const Config& /*config*/, ProcessId /*self*/, NoDurable /*durable*/) { return {}; }
  static void on_start(const Config& config, State& /*state*/, Context<Greeter>& context) {
    context.broadcast(Hello{config.value});
  }
  static void on_message(const Config& /*config*/, State& state, ProcessId /*from*/, const Message& message,
                         Context<Greeter>& context) {
    ++state.heard;
    context.emit(std::get<Hello>(message));
  }
};

using Greeters = World<Greeter>;

TEST(Api08, AWorldListsItsStepsAndMakesOne) {
  Greeters world(R"({"n": 3, "t": 0, "parameters": {"value": 13}})");
  const auto steps = world.steps(Greeters::Step::Kind::kDeliver);
  ASSERT_EQ(steps.size(), 6U);
  EXPECT_EQ(std::get<Hello>(*Greeters::message_of(steps[0])).value, 13U);
  EXPECT_TRUE(world.apply(steps[0]));
  EXPECT_EQ(world.outputs().size(), 1U);
  EXPECT_EQ(world.violation(), "quiet");
  EXPECT_FALSE(world.scenario().empty());
}

struct AtMostTwo {
  static void observe(const Greeters::Step& /*step*/, const Greeters& after) {
    RC_ASSERT(after.state({0}).heard <= 2U);
  }
};

TEST(Api08, RapidCheckDrawsTheSteps) {
  const Greeters world(R"({"n": 3, "t": 0})");
  EXPECT_TRUE(rc::check([&] { check_steps(world, AtMostTwo{}); }));
}

TEST(Api08, AnEmbeddedNodeNeedsItsClusterFile) {
  boost::asio::io_context io;
  runtime::MemoryNetwork network;
  runtime::NodeOptions options{.cluster = "absent.json", .key = "absent.key"};
  options.transport = network.transport();
  options.storage = std::make_shared<runtime::MemoryStorage>();
  EXPECT_THROW(runtime::Node<Greeter>(io.get_executor(), options), InputError);
}

}  // namespace parley::user_of_0_8
