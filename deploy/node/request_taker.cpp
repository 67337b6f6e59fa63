#include "deploy/node/request_taker.hpp"

#include <boost/asio/io_context.hpp>

#include "deploy/node/tick_zero.hpp"

namespace parley::deploy {

RequestTaker::RequestTaker(NodeRun& run, std::filesystem::path cluster_file, const ErasedConfig& config, ProcessId self,
                           const Offer& offer)
    : run_(run),
      cluster_file_(std::move(cluster_file)),
      table_(config.table()),
      self_(self),
      payload_bytes_(offer.payload_bytes),
      arrivals_(offer),
      open_(completion_of(config), offer.payload_bytes),
      alarm_(run.io(), [this] { take_due(); }) {}

void RequestTaker::start(std::function<bool()> has_room, std::function<void(Erased::Message)> submit) {
  has_room_ = std::move(has_room);
  submit_ = std::move(submit);
  alarm_.set(tcp::Clock::now());
}

// A node that is late takes all that is overdue, so the load is not thinned out. What was due while the process was
// down is lost, and stays without an answer.
void RequestTaker::take_due() {
  constexpr int kMostAtOnce = 16;  // then the sockets have their turn
  constexpr std::chrono::milliseconds kAskAgain{1};
  if (!tick_zero_) tick_zero_ = read_tick_zero(cluster_file_);
  if (!tick_zero_) return alarm_.set(tcp::Clock::now() + kTickZeroPoll);
  for (int taken = 0; arrivals_.next(); arrivals_.advance()) {
    const DueRequest& request = *arrivals_.next();
    const tcp::TimePoint due = *tick_zero_ + std::chrono::microseconds(request.micros);
    if (request.process != self_ || due < born_) continue;
    if (due > tcp::Clock::now() || taken++ == kMostAtOnce) return alarm_.set(std::max(due, tcp::Clock::now()));
    if (!has_room_()) return alarm_.set(tcp::Clock::now() + kAskAgain);
    open_.take(request.number);
    submit_(make_request(table_, request.number, payload_bytes_));
  }
}

void RequestTaker::observe(const Erased::Output& output) {
  for (const EndedRequest& ended : open_.observe(output)) {
    const auto micros = static_cast<std::uint64_t>((tcp::Clock::now() - *tick_zero_) / std::chrono::microseconds(1));
    run_.count_request({ended.number, micros, ended.has_failed}, ended.is_repeated);
  }
}

}  // namespace parley::deploy
