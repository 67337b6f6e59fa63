// Acts on a simulation from outside, as a load generator acts on real nodes. Times are in the run's unit
// (time_scale.hpp).
#pragma once

#include <cstdint>

#include "protocols/core/process.hpp"

namespace parley::sim {

template <Process P>
class Driver {
 public:
  virtual ~Driver() = default;

  // Whether the driver will fire this timer, which the process has just set.
  virtual bool holds(ProcessId self, const TimerType<P>& timer) = 0;
  // The output leaves its process at `time`, which may be ahead.
  virtual void hear(ProcessId self, const typename P::Output& output, std::uint64_t time) = 0;
  // What it was to send or output after `now` is lost.
  virtual void see_crash(ProcessId /*self*/, std::uint64_t /*now*/) {}
  // Comes before the deliveries and alarms of a time at which the driver is due.
  virtual void wake(std::uint64_t /*now*/) {}
  // Follows all other events of a time. Returns when it must be called again at the latest.
  virtual std::uint64_t act(std::uint64_t now) = 0;
  virtual bool is_done() const = 0;
};

}  // namespace parley::sim
