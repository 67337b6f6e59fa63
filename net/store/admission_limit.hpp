// How many requests the sessions of one process may have at a store. The others wait in that process.
//
// In a long queue, sessions repeat their requests and servers suspect each other, and throughput collapses. So once
// the store has fallen behind, only quick answers make room for more requests, as in TCP's slow start. The limit never
// falls: slow answers may also come from a failed server, and fewer requests would then only lower throughput.
// Times are seconds.
#pragma once

#include <algorithm>
#include <cstddef>
#include <limits>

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
    return !has_fallen_behind_;
  }

  void on_answer(double sent, double now, std::size_t under_way) {
    quickest_ = std::min(quickest_, now - sent);
    served_until_ = std::max(served_until_, sent);
    if (!has_fallen_behind_ || 2 * static_cast<double>(under_way) < limit_) return;
    limit_ += now - sent <= quick_time() ? 1 : now - sent <= retry_time_ / 4 ? 0.25 : 0;
  }

 private:
  // To wait a few rounds for a batch is not to queue.
  double quick_time() const { return std::max(4 * quickest_, retry_time_ / 32); }

  double retry_time_ = std::numeric_limits<double>::infinity();
  double quickest_ = std::numeric_limits<double>::infinity();
  double served_until_ = 0;  // when the latest request that has an answer was sent
  double limit_ = 256;       // a full batch
  bool has_fallen_behind_ = false;
};

}  // namespace parley::store
