#include "deploy/node/link_shape.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "deploy/node/tick_zero.hpp"
#include "net/sim/links.hpp"
#include "net/tcp/random_seed.hpp"

namespace parley::deploy {
namespace {

// The links refer to the network and the generator beside them, so it stays where it is.
class LinkShape {
 public:
  LinkShape(sim::Network network, std::uint32_t processes, ProcessId own, std::chrono::milliseconds tick, Rng rng,
            std::filesystem::path cluster_file)
      : network_(std::move(network)),
        rng_(rng),
        links_(network_, processes, rng_),
        own_(own),
        tick_(tick),
        cluster_file_(std::move(cluster_file)) {}
  LinkShape(const LinkShape&) = delete;
  LinkShape& operator=(const LinkShape&) = delete;

  std::vector<tcp::Duration> send(ProcessId to) {
    if (!cluster_file_.empty())
      begin_ = std::min(read_tick_zero(std::exchange(cluster_file_, {})).value_or(begin_), tcp::Clock::now());
    const auto now = static_cast<std::uint64_t>((tcp::Clock::now() - begin_) / tick_);
    std::vector<tcp::Duration> delays;
    if (links_.fate(own_, to, now) != sim::Fate::kArrives) return delays;
    add_delay(to, now, delays);
    if (rng_.chance(network_.duplication)) add_delay(to, now, delays);
    return delays;
  }

 private:
  void add_delay(ProcessId to, std::uint64_t now, std::vector<tcp::Duration>& delays) {
    constexpr std::uint64_t kLongest = 1'000'000'000;  // ticks; nobody waits for it
    if (const std::uint64_t ticks = links_.delay(own_, to, now); ticks > 0)  // 0: the queue was full
      delays.emplace_back(tick_ * static_cast<std::int64_t>(std::min(ticks, kLongest)));
  }

  sim::Network network_;
  Rng rng_;
  sim::Links links_;
  ProcessId own_;
  std::chrono::milliseconds tick_;
  std::filesystem::path cluster_file_;  // until the first message
  tcp::TimePoint begin_ = tcp::Clock::now();
};

}  // namespace

void check_shape(const Experiment& experiment) {
  const auto refuse = [&](const char* member, const char* instead) {
    experiment.place().require("network").fail_at(member, instead);
  };
  if (experiment.network.reordering > 0)
    refuse("reordering", "expected none where real links are shaped: latencies that differ reorder");
  if (experiment.network.receive_cap) refuse("receive_cap", "expected none where real links are shaped");
  if (experiment.network.bandwidth && experiment.network.bandwidth->in_bytes)
    refuse("bandwidth", "expected messages, not bytes, where real links are shaped");
}

tcp::Shape make_shape(const Experiment& experiment, std::uint32_t processes, ProcessId own,
                      std::chrono::milliseconds tick, std::uint64_t seed, const std::filesystem::path& cluster_file) {
  auto links =
      std::make_shared<LinkShape>(experiment.network, processes, own, tick, Rng::stream(seed, own.value), cluster_file);
  tcp::Shape shape = [links](ProcessId to) { return links->send(to); };
  if (experiment.network.fifo) return tcp::OrderedShape{std::move(shape)};
  return shape;
}

void shape_links(const tcp::Cluster& cluster, const Experiment& experiment, NodeOptions& options) {
  if (cluster.network.is_null()) return;
  check_shape(experiment);
  const std::uint64_t seed = options.seed != 0 ? options.seed : tcp::random_seed();
  options.shape = make_shape(experiment, static_cast<std::uint32_t>(cluster.size()), ProcessId{options.id},
                             cluster.tick, seed, options.cluster);
}

}  // namespace parley::deploy
