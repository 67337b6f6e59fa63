// On a core that a thread shares only with its hosted process, yielding hands over the turn at half the cost of
// sleeping. On a busy core it may give a whole time slice to a third party. So it stops when turns take long.
#pragma once

#include <algorithm>
#include <chrono>

namespace parley::hosted {

class Yielding {
 public:
  // Returns whether both sides should yield in this turn.
  bool begin_turn() {
    if (resting_turns_ == 0) begin_ = Clock::now();
    return resting_turns_ == 0;
  }

  void end_turn() {
    if (resting_turns_ > 0) return void(--resting_turns_);
    credit_ = std::min(credit_ + kPerTurn - (Clock::now() - begin_), kMostCredit);
    if (credit_.count() >= 0) return;
    credit_ = kMostCredit / 4;
    resting_turns_ = kRestingTurns;
  }

 private:
  using Clock = std::chrono::steady_clock;

  // Several usual steps. Where steps take longer, yielding would save little.
  static constexpr Clock::duration kPerTurn = std::chrono::microseconds(80);
  static constexpr Clock::duration kMostCredit = std::chrono::milliseconds(40);  // outlasts a few time slices
  static constexpr unsigned kRestingTurns = 8192;  // they take far longer than the trial that follows

  Clock::time_point begin_;
  Clock::duration credit_ = kMostCredit;
  unsigned resting_turns_ = 0;
};

}  // namespace parley::hosted
