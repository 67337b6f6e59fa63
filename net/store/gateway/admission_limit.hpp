// How many requests the sessions of one process may have at a store. The others wait in that process.
//
// In a long queue, sessions repeat their requests and servers suspect each other, and throughput collapses. So once
// the store has fallen behind, quick answers make room for more requests, as in TCP's slow start. The limit never
// falls: slow answers may also come from a failed server, and fewer requests would then only lower throughput.
// A slow answer may also come from a distant store. So the limit rises, too, while that leaves the mean latency as it
// is, as in TCP Vegas. Times are seconds.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <limits>
#include <utility>

namespace parley::store {

class AdmissionLimit {
 public:
  AdmissionLimit() = default;  // admits all
  explicit AdmissionLimit(double retry_time) : retry_time_(retry_time) {}

  // Whether a request that is due may join those `under_way`.
  bool admit(double now, std::size_t under_way) {
    if (under_way == 0) served_until_ = now;
    if (static_cast<double>(under_way + 1) <= limit_) return true;
    has_fallen_behind_ = has_fallen_behind_ || now - served_until_ > quick_time();
    if (!has_fallen_behind_) ++limit_;
    round_.has_refused = has_fallen_behind_;
    return !has_fallen_behind_;
  }

  void on_answer(double sent, double now, std::size_t under_way) {
    quickest_ = std::min(quickest_, now - sent);
    served_until_ = std::max(served_until_, sent);
    if (!has_fallen_behind_ || 2 * static_cast<double>(under_way) < limit_) return;
    limit_ += now - sent <= quick_time() ? 1 : now - sent <= retry_time_ / 4 ? 0.25 : 0;
    if (sent >= round_.begin) add_to_round(now - sent, now);
  }

 private:
  // As many answers as the limit, to requests that were sent after the last round.
  struct Round {
    double begin = 0;
    double answers = 0;
    double total_latency = 0;
    bool has_refused = false;
  };

  // In a queue, latency rises as much as the limit does, so the first step is also the last.
  void add_to_round(double latency, double now) {
    constexpr double kStep = 0.25;
    round_.total_latency += latency;
    if (++round_.answers < limit_) return;
    const Round ended = std::exchange(round_, {.begin = now});
    const double mean = ended.total_latency / ended.answers;
    if (!ended.has_refused || mean <= quick_time()) return;
    least_mean_ = std::min(least_mean_, mean);
    if (mean < least_mean_ * (1 + kStep / 2)) limit_ *= 1 + kStep;
  }

  // To wait a few rounds for a batch is not to queue.
  double quick_time() const { return std::max(std::isinf(quickest_) ? 0 : 4 * quickest_, retry_time_ / 32); }

  double retry_time_ = std::numeric_limits<double>::infinity();
  double quickest_ = std::numeric_limits<double>::infinity();
  double served_until_ = 0;  // when the latest request that has an answer was sent
  double limit_ = 256;       // a full batch
  bool has_fallen_behind_ = false;
  Round round_;
  double least_mean_ = std::numeric_limits<double>::infinity();  // of the slow rounds that refused a request
};

}  // namespace parley::store
