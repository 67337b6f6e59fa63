// The offset of a host's steady clock from the controller's, bounded by round trips (F. Cristian, "Probabilistic clock
// synchronization", Distributed Computing 3, 1989): the host read its clock between the request and the reply.
#pragma once

#include <cmath>
#include <cstdint>
#include <limits>
#include <vector>

#include "verbs/replay/clock_bounds.hpp"

namespace parley::deploy::hosts {

// All in microseconds.
class HostClock {
 public:
  struct Offset {
    std::int64_t ahead = 0;  // the host's clock minus the controller's
    double error = std::numeric_limits<double>::infinity();
  };

  void add(std::int64_t sent, std::int64_t read, std::int64_t received) {
    samples_.push_back({read, {read - (sent + received) / 2, static_cast<double>(received - sent) / 2 + 1}});
  }
  void clear() { samples_.clear(); }

  // The tightest bound for the moment when the host's clock shows `time`.
  Offset at(std::int64_t time) const {
    Offset best;
    for (const Sample& sample : samples_) {
      const double error = sample.offset.error + verbs::kMaxDrift * std::abs(static_cast<double>(time - sample.read));
      if (error < best.error) best = {sample.offset.ahead, error};
    }
    return best;
  }
  Offset latest() const { return samples_.empty() ? Offset() : at(samples_.back().read); }

 private:
  struct Sample {
    std::int64_t read = 0;
    Offset offset;
  };

  std::vector<Sample> samples_;
};

}  // namespace parley::deploy::hosts
