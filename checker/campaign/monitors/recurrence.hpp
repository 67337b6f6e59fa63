// Watches whether a stalled run repeats itself, and what keeps changing if it does not.
//
// States may grow without bound, so it looks only at a few epochs after each power of two. It compares each such window
// with those before it.
#pragma once

#include <unordered_map>

#include "checker/campaign/model/execution.hpp"

namespace parley::faults::campaign {

class Recurrence {
 public:
  // A timeout of `enough` ticks covers the delays and the lag between processes.
  Recurrence(Execution& run, std::uint64_t enough);

  // Of each message, when it arrives or is lost.
  void see(const Packet& packet);
  // Also if it is Byzantine, which otherwise could hide any counting.
  void see_any(const Packet& packet);
  void end_epoch();

  // The steps of one turn, once the run is certain to repeat them for ever; else 0.
  std::uint32_t cycle() const { return cycle_; }
  bool is_counting() const { return is_counting_; }
  bool is_backing_off() const { return is_backing_off_; }

 private:
  // Of one process in the present window.
  struct Window {
    bool has_old_state = false;
    bool has_new_message = false;
    std::uint32_t clock_readings = 0;  // before it
  };

  bool is_looking() const;
  bool is_new(std::uint64_t hash);
  void look();
  void end_window();

  Execution& run_;
  std::uint64_t enough_;
  std::uint64_t epoch_ = 1;
  std::vector<Window> windows_;
  std::unordered_map<std::uint64_t, std::uint64_t> first_seen_;  // the epoch, by hash of a state or message
  std::unordered_map<std::uint64_t, std::uint32_t> worlds_;      // the step, by hash
  Timeouts timeouts_{};
  std::uint32_t cycle_ = 0;
  bool is_counting_ = false;
  bool is_backing_off_ = false;
};

}  // namespace parley::faults::campaign
