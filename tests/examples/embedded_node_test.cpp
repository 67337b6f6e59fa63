// parley/node.hpp. This program links Parley::runtime alone.
#include "tests/examples/embedded_node.hpp"

#include <gtest/gtest.h>
#include <thread>

#include "net/world/trace.hpp"

namespace parley::runtime {
namespace {

// Sends a certificate in the names of p1 and p2, then a valid offer, whose answer shows that both were read.
struct Forger : notary::Protocol {
  static void on_start(const Config& /*config*/, State& /*state*/, Context<Forger>& context) {
    const Signed<notary::Entry> own = context.sign(notary::Entry{{context.self(), 0}, 7});
    Certificate<notary::Entry> forged{{own}};
    for (const std::uint32_t id : {1U, 2U})
      forged.votes.push_back(SignatureAccess::make(own.statement(), {id}, own.signature()));
    context.send({0}, forged);
    context.send({0}, own.statement());
  }
  static void on_message(const Config& /*config*/, State& /*state*/, ProcessId /*from*/, const Message& /*message*/,
                         Context<Forger>& context) {
    context.emit(notary::Entry{});
  }
};

// Its handler throws at a request for 13, after it has changed the state.
struct Thrower : notary::Protocol {
  static void on_start(const Config& /*config*/, State& /*state*/, Context<Thrower>& /*context*/) {}
  static void on_message(const Config& /*config*/, State& state, ProcessId /*from*/, const Message& message,
                         Context<Thrower>& /*context*/) {
    ++state.next_number;
    if (std::get<notary::Request>(message).value == 13) throw std::domain_error("unlucky");
  }
};

class SlowStorage : public Storage {
 public:
  Records load(const Owner& /*owner*/) override { return {}; }
  void write(Records /*records*/, std::function<void(std::error_code)> done) override { finish = std::move(done); }

  std::function<void(std::error_code)> finish;
};

TEST_F(Embedded, RejectsAForgedCertificateOnEveryTransport) {
  for (const std::string transport : {"tcp", "memory", "own"}) {
    Notary honest(io.get_executor(), options(0, transport));
    Node<Forger> forger(io.get_executor(), options(3, transport));
    bool has_output = false;
    honest.async_receive([&](error_code error, notary::Entry) { has_output = !error; });
    await(forger.async_receive(asio::use_future));
    EXPECT_EQ(await(honest.async_count(asio::use_future)).forged, 1U) << transport;
    await(honest.async_stop(asio::use_future));
    await(forger.async_stop(asio::use_future));
    EXPECT_FALSE(has_output) << transport;
  }
}

TEST_F(Embedded, RefusesARequestWithAnUnsignedPart) {
  Notary node(io.get_executor(), options(0));
  error_code result;
  node.async_submit(Signed<notary::Entry>(), [&](error_code error) { result = error; });
  settle();
  EXPECT_EQ(result, boost::system::errc::bad_message);
}

TEST_F(Embedded, SendsNothingBeforeTheStorageIsDoneAndStopsAtItsError) {
  const auto storage = std::make_shared<SlowStorage>();
  const auto tap = std::make_shared<Tap>(memory.transport());
  NodeOptions own = options(0);
  own.storage = storage;
  own.transport = tap;
  Notary node(io.get_executor(), own);
  for (const std::error_code outcome : {std::error_code(), std::make_error_code(std::errc::io_error)}) {
    tap->sent = 0;
    await(node.async_submit(notary::Request{1}, asio::use_future));
    settle();
    EXPECT_EQ(tap->sent, 0);
    storage->finish(outcome);
    settle();
    EXPECT_EQ(tap->sent, outcome ? 0 : 3);
  }
  error_code ending;
  node.async_receive([&](error_code error, notary::Entry) { ending = error; });
  settle();
  EXPECT_EQ(ending, boost::system::errc::io_error);
}

TEST_F(Embedded, RecoversFromItsStorage) {
  for (std::uint32_t life = 0; life < 3; ++life) {
    std::vector<Notary> nodes = all_nodes();
    await(nodes[0].async_submit(notary::Request{10 + life}, asio::use_future));
    const notary::Entry entry = await(nodes[0].async_receive(asio::use_future));
    EXPECT_EQ(std::pair(entry.slot.number, entry.value), std::pair(life, 10 + life));
  }
}

TEST_F(Embedded, ADiskStorageAndAFolderReadEachOthersLog) {
  const std::filesystem::path data = folder.path() / "data";
  const std::array others{Notary(io.get_executor(), options(1)), Notary(io.get_executor(), options(2))};
  for (std::uint32_t life = 0; life < 3; ++life) {
    NodeOptions own = options(0);
    own.storage = life % 2 == 0 ? std::make_shared<DiskStorage>(data) : nullptr;
    if (!own.storage) own.folder = data;
    Notary node(io.get_executor(), std::move(own));
    await(node.async_submit(notary::Request{7}, asio::use_future));
    EXPECT_EQ(await(node.async_receive(asio::use_future)).slot.number, life);
  }
  NodeOptions stranger = options(3);
  stranger.storage = std::make_shared<DiskStorage>(data);
  EXPECT_THROW(Notary(io.get_executor(), stranger), InputError);
}

TEST_F(Embedded, ADiskStorageKeepsTheLastSnapshotAndFinishesAWriteBeforeItLoads) {
  const auto bytes = [](int value) { return std::vector{static_cast<std::byte>(value)}; };
  DiskStorage storage(folder.path() / "data");
  const Storage::Owner owner{"test", {0}};
  EXPECT_TRUE(storage.load(owner).entries.empty());
  int written = 0;
  const auto count = [&](std::error_code error) { written += error ? 0 : 1; };
  storage.write({{}, {bytes(1), bytes(2)}}, count);
  EXPECT_EQ(storage.load(owner).entries, (std::vector{bytes(1), bytes(2)}));
  storage.write({bytes(3), {bytes(4)}}, count);
  const Storage::Records kept = storage.load(owner);
  EXPECT_EQ(kept.snapshot, bytes(3));
  EXPECT_EQ(kept.entries, (std::vector<Bytes>{bytes(4)}));
  EXPECT_EQ(written, 2);
}

// Whatever the old node had queued, the new one must start from all that the storage will ever hold of it.
TEST_F(Embedded, ADestroyedNodeWritesNothingMore) {
  for (int handlers = 0; handlers < 8; ++handlers) {
    storages[0] = std::make_shared<MemoryStorage>();
    const auto entries = [&] { return storages[0]->load({"test (notary)", {0}}).entries.size(); };
    std::optional<Notary> node(std::in_place, io.get_executor(), options(0));
    node->async_submit(notary::Request{1}, asio::detached);
    io.restart();
    for (int ran = 0; ran < handlers; ++ran) io.poll_one();
    node.reset();
    const std::size_t at_the_end = entries();
    settle();
    EXPECT_EQ(entries(), at_the_end) << handlers;
  }
}

TEST_F(Embedded, DestroyingFreesTheFolderAndThePortWhileOtherThreadsRun) {
  NodeOptions own = options(0, "tcp");
  own.storage = nullptr;
  own.folder = folder.path() / "data";
  auto work = asio::make_work_guard(io);
  const std::array runners{std::jthread([&] { io.run(); }), std::jthread([&] { io.run(); })};
  for (int life = 0; life < 10; ++life)
    EXPECT_NO_THROW({
      Notary node(io.get_executor(), own);
      for (int request = 0; request < 20; ++request) node.async_submit(notary::Request{1}, asio::detached);
      if (life % 2 == 1) node.async_submit(notary::Request{2}, asio::use_future).get();
    });
  work.reset();
}

TEST_F(Embedded, AHandlerThatThrowsEndsTheNode) {
  NodeOptions own = options(0);
  own.trace = folder.path() / "trace";
  Node<Thrower> node(io.get_executor(), own);
  std::vector<error_code> results;
  for (const std::uint32_t value : {1U, 13U, 2U})
    node.async_submit(notary::Request{value}, [&](error_code error) { results.push_back(error); });
  EXPECT_THROW(settle(), std::domain_error);
  settle();
  const error_code ended = make_error_code(boost::system::errc::state_not_recoverable);
  EXPECT_EQ(results, (std::vector<error_code>{{}, ended, ended}));
  EXPECT_EQ(world::read_trace(own.trace).failure.value_or(world::FailedStep{}).what, "threw unlucky");
}

TEST_F(Embedded, StoppingSaysIfRecordsAreUnwritten) {
  NodeOptions own = options(0);
  own.storage = std::make_shared<SlowStorage>();
  own.stop_limit = std::chrono::milliseconds(1);
  Notary node(io.get_executor(), own);
  await(node.async_submit(notary::Request{1}, asio::use_future));
  std::promise<error_code> result;
  node.async_stop([&](error_code error) { result.set_value(error); });
  EXPECT_EQ(await(result.get_future()), asio::error::timed_out);
}

TEST_F(Embedded, NothingIsSentToAStoppedTransport) {
  struct Lingering : Tap {
    using Tap::Tap;
    void stop(std::chrono::milliseconds /*limit*/, const std::function<void()>& done) override { finish = done; }
    std::function<void()> finish;
  };
  const auto transport = std::make_shared<Lingering>(memory.transport());
  const auto storage = std::make_shared<SlowStorage>();
  NodeOptions own = options(0);
  own.transport = transport;
  own.storage = storage;
  own.stop_limit = std::chrono::milliseconds(1);
  Notary node(io.get_executor(), own);
  await(node.async_submit(notary::Request{1}, asio::use_future));
  std::promise<error_code> result;
  node.async_stop([&](error_code error) { result.set_value(error); });
  while (!transport->finish) io.run_one();
  storage->finish({});
  settle();
  transport->finish();
  EXPECT_EQ(await(result.get_future()), asio::error::timed_out);
  EXPECT_EQ(transport->sent, 0);
}

TEST_F(Embedded, ATransportThatKeepsThrowingEndsOnlyTheNode) {
  struct Broken : Transport {
    void start(ProcessId /*self*/, Inbox /*inbox*/) override {}
    SendResult send(ProcessId /*to*/, std::span<const std::byte> /*frame*/) override { throw std::domain_error(""); }
    void stop(std::chrono::milliseconds /*limit*/, const std::function<void()>& /*done*/) override {
      throw std::bad_cast();
    }
  };
  NodeOptions own = options(0);
  own.transport = std::make_shared<Broken>();
  Notary node(io.get_executor(), own);
  node.async_submit(notary::Request{1}, asio::detached);
  EXPECT_THROW(io.run(), std::domain_error);
}

TEST_F(Embedded, ATransportIsStoppedOnceHoweverTheNodeEnds) {
  for (const bool is_graceful : {true, false}) {
    const auto tap = std::make_shared<Tap>(memory.transport());
    NodeOptions own = options(0);
    own.transport = tap;
    std::optional<Notary> node(std::in_place, io.get_executor(), own);
    settle();
    if (is_graceful) await(node->async_stop(asio::use_future));
    node.reset();
    EXPECT_EQ(tap->stops, 1);
  }
}

TEST_F(Embedded, UnreadOutputsHoldRequestsBackAndThoseCanBeCancelled) {
  NodeOptions narrow = options(0);
  narrow.max_outputs = 1;
  Notary node(io.get_executor(), narrow);
  const std::array others{Notary(io.get_executor(), options(1)), Notary(io.get_executor(), options(2))};
  await(node.async_submit(notary::Request{1}, asio::use_future));
  settle();
  asio::cancellation_signal signal;
  std::vector<error_code> results;
  const auto keep = [&](error_code error) { results.push_back(error); };
  node.async_submit(notary::Request{2}, asio::bind_cancellation_slot(signal.slot(), keep));
  node.async_submit(notary::Request{3}, keep);
  settle();
  EXPECT_TRUE(results.empty());
  signal.emit(asio::cancellation_type::total);
  EXPECT_EQ(await(node.async_receive(asio::use_future)).value, 1U);
  EXPECT_EQ(await(node.async_receive(asio::use_future)).value, 3U);
  EXPECT_EQ(results, (std::vector<error_code>{asio::error::operation_aborted, {}}));
}

TEST_F(Embedded, StoppingAndDestroyingEndEveryOperationAndAllWork) {
  std::vector<error_code> results;
  const auto keep = [&](error_code error, auto...) { results.push_back(error); };
  Notary stopped(io.get_executor(), options(0, "tcp"));
  stopped.async_receive(keep);
  await(stopped.async_stop(asio::use_future));
  stopped.async_submit(notary::Request{}, keep);
  settle();
  Notary(io.get_executor(), options(0, "tcp")).async_receive(keep);
  io.restart();
  io.run();
  EXPECT_EQ(results,
            (std::vector<error_code>{asio::error::eof, asio::error::shut_down, asio::error::operation_aborted}));
}

TEST_F(Embedded, TakesRequestsFromFourThreadsWhileThreeRunIt) {
  constexpr std::uint32_t kEach = 25;
  for (const std::string transport : {"tcp", "memory"}) {
    io.restart();
    std::vector<Notary> nodes = all_nodes(transport);
    std::vector<std::jthread> threads;
    threads.reserve(3 + 4);
    for (int runner = 0; runner < 3; ++runner) threads.emplace_back([&] { io.run(); });
    for (std::uint32_t caller = 0; caller < 4; ++caller)
      threads.emplace_back([&, caller] {
        for (std::uint32_t index = 0; index < kEach; ++index)
          nodes[0].async_submit(notary::Request{caller * kEach + index}, asio::use_future).get();
      });
    std::set<std::uint32_t> values;
    for (std::uint32_t index = 0; index < 4 * kEach; ++index)
      values.insert(nodes[1].async_receive(asio::use_future).get().value);
    for (Notary& node : nodes) node.async_stop(asio::use_future).get();
    EXPECT_EQ(values.size(), 4 * kEach);
  }
}

}  // namespace
}  // namespace parley::runtime
