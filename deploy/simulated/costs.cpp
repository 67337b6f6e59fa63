#include "deploy/simulated/costs.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <fcntl.h>
#include <future>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "deploy/fleet/channel.hpp"
#include "net/tcp/file.hpp"
#include "net/tcp/signature_checker.hpp"
#include "support/check.hpp"
#include "support/error.hpp"
#include "support/function_ref.hpp"

namespace parley::deploy::hosts {
namespace {

constexpr std::size_t kSamples = 200;
constexpr std::size_t kTogether = 8;  // signatures in a batch, and writers on a disk
constexpr std::size_t kSampleBytes = 128;

// A slow disk gets fewer samples.
double median_micros(FunctionRef<void()> work) {
  std::vector<double> times;
  const Clock::time_point limit = Clock::now() + std::chrono::seconds(1);
  do {
    const Clock::time_point begin = Clock::now();
    work();
    times.push_back(std::chrono::duration<double, std::micro>(Clock::now() - begin).count());
  } while (times.size() < kSamples && Clock::now() < limit);
  std::ranges::sort(times);
  return times[times.size() / 2];
}

BatchCost batch_cost(double alone, double together) {
  return {alone, std::max(0.0, together - alone) / (kTogether - 1)};
}

void time_signatures(Costs& costs) {
  const tcp::Identity identity = tcp::Identity::generate();
  std::vector<std::pair<Bytes, tcp::Signature>> signed_texts;
  while (signed_texts.size() < kSamples * kTogether) {
    Bytes text(kSampleBytes);
    randombytes_buf(text.data(), text.size());
    signed_texts.emplace_back(text, identity.sign(text));
  }
  costs.sign = median_micros([&] { static_cast<void>(identity.sign(signed_texts.front().first)); });
  const auto verify = [&](std::size_t servers, std::size_t count) {
    tcp::SignatureChecker checker({identity.public_key()}, servers);
    auto next = signed_texts.begin();
    return median_micros([&] {
      for (std::size_t added = 0; added < count; ++added, ++next)
        checker.add(ProcessId{0}, next->first, {raw(next->second.data()), next->second.size()});
      check(checker.all_valid(), "own signatures are valid");
    });
  };
  costs.verify_server = batch_cost(verify(1, 1), verify(1, kTogether));
  costs.verify_client = batch_cost(verify(0, 1), verify(0, kTogether));
}

double time_packet() {
  using Tcp = boost::asio::ip::tcp;
  boost::asio::io_context io;
  Tcp::acceptor listener(io, {boost::asio::ip::address_v4::loopback(), 0});
  Tcp::socket sender(io);
  sender.connect(listener.local_endpoint());
  sender.set_option(Tcp::no_delay(true));
  Tcp::socket receiver = listener.accept();
  std::array<char, kSampleBytes> bytes{};
  const double both = median_micros([&] {
    receiver.async_read_some(boost::asio::buffer(bytes), [](boost::system::error_code, std::size_t) {});
    sender.write_some(boost::asio::buffer(bytes));
    io.restart();
    io.run();
  });
  return both / 2;
}

// Overwrites what the file has, as a node's log does.
double time_sync(const std::filesystem::path& path, std::size_t& count) {
  const tcp::File file(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR));
  const Bytes record(kSampleBytes);
  const double micros = median_micros([&] {
    if (!file.write_at(0, record) || !file.sync()) throw EnvironmentError("cannot write " + path.string());
    ++count;
  });
  std::filesystem::remove(path);
  return micros;
}

void time_syncs(const std::filesystem::path& folder, Costs& costs) {
  std::filesystem::create_directories(folder);
  std::array<std::size_t, kTogether> counts{};
  const std::clock_t before = std::clock();
  const double alone = time_sync(folder / "sync", counts[0]);
  const double cpu = 1e6 * static_cast<double>(std::clock() - before) / CLOCKS_PER_SEC;
  costs.sync_cpu = std::min(alone, cpu / static_cast<double>(counts[0]));
  std::array<std::future<double>, kTogether> writers;
  for (std::size_t at = 0; at < kTogether; ++at)
    writers.at(at) =
        std::async(std::launch::async, time_sync, folder / ("sync-" + std::to_string(at)), std::ref(counts.at(at)));
  double together = 0;
  for (std::future<double>& writer : writers) together += writer.get() / kTogether;
  costs.sync = batch_cost(alone - costs.sync_cpu, together - costs.sync_cpu);
}

}  // namespace

Costs measure_costs(const std::filesystem::path& folder) {
  Costs costs{.packet = time_packet()};
  time_signatures(costs);
  time_syncs(folder, costs);
  return costs;
}

}  // namespace parley::deploy::hosts
