// How many requests the sessions of one process may have at a store. The others wait in that process.
//
// A session repeats a request that is not answered in time. If a store's queue grows past that time, the copies take
// the place of useful work. So the requests under way stop growing while all answers show a long queue. The limit never
// falls, since slow answers may also come from a failed server, and then fewer requests would only lower throughput.
#pragma once

#include <algorithm>
#include <cstddef>
#include <limits>

namespace parley::store {

class AdmissionLimit {
 public:
  AdmissionLimit() = default;  // admits all
  explicit AdmissionLimit(double retry_seconds) : retry_seconds_(retry_seconds) {}

  bool admits(std::size_t under_way) const { return static_cast<double>(under_way + 1) <= limit_; }

  // `under_way` includes the request that took these `seconds`.
  void on_answer(double seconds, std::size_t under_way) {
    quickest_ = std::min(quickest_, seconds);
    const double queued = (seconds - quickest_) / std::max(retry_seconds_, kRounds * quickest_);
    if (queued < 0.25) {
      limit_ = kNone;
    } else if (limit_ == kNone) {
      limit_ = std::max(kLeast, static_cast<double>(under_way));
    } else if (queued < 0.5) {
      ++limit_;
    }
  }

 private:
  static constexpr double kNone = std::numeric_limits<double>::infinity();
  static constexpr double kLeast = 256;  // a full batch
  static constexpr double kRounds = 8;   // waiting a round or two for the next batch is no queue

  double retry_seconds_ = kNone;
  double quickest_ = kNone;
  double limit_ = kNone;
};

}  // namespace parley::store
