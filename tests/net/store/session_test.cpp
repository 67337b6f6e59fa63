// Sessions on real clusters: what outside programs are told is linearizable, with a liar among the servers too, and the
// traces of the run replay in the world with what came from outside in them.
#include <gtest/gtest.h>
#include <memory>
#include <vector>

#include "checker/history/linearizability.hpp"
#include "checker/history/registers.hpp"
#include "net/store/gateway/session_pool.hpp"
#include "net/store/load/load.hpp"
#include "net/store/node_session.hpp"
#include "net/world/replay.hpp"
#include "protocols/consensus/hotstuff/hotstuff.hpp"
#include "protocols/consensus/pbft/pbft.hpp"
#include "protocols/consensus/raft/raft.hpp"
#include "tests/net/tcp/fleet.hpp"

namespace parley::store {
namespace {

using tcp::test::run_until;

template <class P>
typename P::Config store_config(std::uint32_t n) {
  typename P::Config config;
  config.n = n;
  config.t = 1;
  config.clients = 4;
  config.operations = 0;
  config.think_ticks = 1000;
  config.text_bytes = 64;
  return config;
}

// Servers as nodes, clients as sessions, all in one place.
template <HasSessions P>
class StoreFleet {
 public:
  using M = faults::Mixed<P>;

  explicit StoreFleet(const typename P::Config& config, faults::FaultPlan plan = {}, bool traced = true)
      : traced_(traced),
        config_(config, std::move(plan)),
        keys_(tcp::test::make_keys(config.n, config.clients, tcp::test::kFleetTick)) {
    for (std::uint32_t id = config_.n; id-- > 0;) start_server(id);
    for (std::uint32_t id = config_.n; id < config_.n + config_.clients; ++id) add_session(id);
    pool.start();
  }

  boost::asio::io_context io;
  SessionPool pool{[](const std::string& why) { ADD_FAILURE() << why; }};

  void stop_server(std::uint32_t id) { servers_[id].reset(); }
  void start_server(std::uint32_t id) {
    servers_.resize(config_.n);
    servers_[id] = std::make_unique<tcp::Node<M>>(io, config_, keys_.cluster, keys_.identities[id], id, options(id),
                                                  typename tcp::Node<M>::Callbacks{});
    servers_[id]->start();
    keys_.cluster.addresses[id].port = servers_[id]->transport().listen_port();
  }

  // Of `requests` requests and those under way at the end.
  std::vector<Exchange> run_load(
      std::uint64_t requests, const std::function<void()>& half_way = [] {}) {
    LoadOptions options;
    options.mix = {.keys = 5, .value_bytes = 20};
    options.askers = config_.clients;
    options.length = std::chrono::hours(1);
    Load load(io, options, [this](Request request, auto done) { pool.submit(std::move(request), std::move(done)); });
    bool over = false;
    load.start([&] { over = true; });
    EXPECT_TRUE(run_until(io, [&] { return load.answered() >= requests / 2; }));
    half_way();
    EXPECT_TRUE(run_until(io, [&] { return load.answered() >= requests; }));
    load.stop();
    EXPECT_TRUE(run_until(io, [&] { return over; }));
    return load.take().history;
  }

  world::ReplayResult replay() const {
    std::vector<world::Trace> traces;
    for (std::uint32_t id = 0; id < config_.n + config_.clients; ++id)
      traces.push_back(world::read_trace(folder_.file("trace-" + std::to_string(id))));
    tcp::MergedTrace merged = tcp::merge_traces(traces);
    for (const faults::ByzantineFault& fault : config_.plan.byzantine)
      merged.trace.faulty.push_back(fault.process.value);
    return world::replay<M>(merged.trace, config_);
  }

 private:
  tcp::NodeOptions options(std::uint32_t id) const {
    tcp::NodeOptions options;
    options.data_folder = folder_.file("data-" + std::to_string(id));
    if (traced_) options.trace_file = folder_.file("trace-" + std::to_string(id));
    return options;
  }

  void add_session(std::uint32_t id) {
    pool.add([&](Session::Callbacks callbacks) {
      return std::make_unique<NodeSession<P>>(io, config_, keys_.cluster, keys_.identities[id], id, options(id),
                                              std::move(callbacks));
    });
  }

  bool traced_;
  tcp::test::TempFolder folder_;
  typename M::Config config_;
  tcp::test::FleetKeys keys_;
  std::vector<std::unique_ptr<tcp::Node<M>>> servers_;
};

void expect_linearizable(const std::vector<Exchange>& exchanges) {
  history::RegisterHistory history;
  for (const Exchange& exchange : exchanges) {
    const problems::RegisterOperation call{exchange.request.call, 0, 0, 0, exchange.request.text};
    ASSERT_TRUE(exchange.answer.has_value());
    history.push_back({exchange.client, call, *exchange.answer, exchange.asked, exchange.answered});
  }
  EXPECT_EQ(history::check_linearizability(history::Registers{}, history).verdict, Verdict::kHolds);
}

void expect_right(const world::ReplayResult& replayed) {
  EXPECT_TRUE(replayed.agrees()) << "step " << replayed.step << ": " << replayed.explanation;
  EXPECT_TRUE(replayed.broken.empty());
}

faults::FaultPlan with_liar(faults::StrategySpec strategy) {
  faults::FaultPlan plan;
  plan.byzantine.push_back({ProcessId{0}, {std::move(strategy)}});
  return plan;
}

TEST(Sessions, OfRaftAreLinearizableAcrossACrash) {
  StoreFleet<raft::Protocol> fleet(store_config<raft::Protocol>(3));
  expect_linearizable(fleet.run_load(120, [&] {
    fleet.stop_server(0);
    fleet.start_server(0);
  }));
  expect_right(fleet.replay());
}

TEST(Sessions, OfPbftAreLinearizableWithALiar) {
  StoreFleet<pbft::Protocol> fleet(store_config<pbft::Protocol>(4), with_liar(faults::Equivocate{}));
  expect_linearizable(fleet.run_load(80));
  expect_right(fleet.replay());
}

TEST(Sessions, OfHotstuffAreLinearizableWithALiar) {
  StoreFleet<hotstuff::Protocol> fleet(store_config<hotstuff::Protocol>(4), with_liar(faults::Equivocate{}));
  expect_linearizable(fleet.run_load(80));
  expect_right(fleet.replay());
}

// Programs outside ask some time after they were answered.
TEST(Sessions, WaitForTheirDiskOnceAnOperation) {
  auto config = store_config<raft::Protocol>(3);
  config.clients = 1;
  StoreFleet<raft::Protocol> fleet(config, {}, false);
  constexpr std::uint64_t kOperations = 20;
  for (std::uint64_t number = 0; number < kOperations; ++number) {
    bool answered = false;
    (void)fleet.pool.submit({Call::kPut, {"key", std::to_string(number), ""}}, [&](const Answer&) { answered = true; });
    ASSERT_TRUE(run_until(fleet.io, [&] { return answered; }));
    for (int round = 0; round < 10; ++round) fleet.io.poll();
  }
  EXPECT_LE(fleet.pool.session(0).metrics().log.syncs, kOperations + 1);
}

// What came from outside is drawn by the client's part, choice by choice.
TEST(Sessions, RequestsAreChoices) {
  const auto config = store_config<raft::Protocol>(3);
  for (const Call call : {Call::kPut, Call::kGet, Call::kCompareAndSet}) {
    const problems::TextOperation text{"a key", call == Call::kGet ? "" : std::string(30, '\xff'),
                                       call == Call::kCompareAndSet ? std::string("\0with a null", 12) : ""};
    Choices choices(consensus::choices_of(call, text));
    Effects<raft::Protocol> effects;
    Context<raft::Protocol> context(ProcessId{3}, effects, choices);
    const problems::RegisterOperation drawn = consensus::draw_operation(config, context);
    EXPECT_EQ(drawn, (problems::RegisterOperation{call, 0, 0, 0, {text}}));
    EXPECT_TRUE(consensus::is_valid_operation(config, drawn));
    EXPECT_EQ(choices.used(), choices.taken().size());
  }
}

}  // namespace
}  // namespace parley::store
