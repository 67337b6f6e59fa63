// Who comes and goes when: planned crashes, restarts and joins, and then those that are drawn.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "net/sim/agenda.hpp"
#include "net/sim/churn.hpp"
#include "net/sim/options.hpp"

namespace parley::sim {

class Attendance {
 public:
  // `options` must outlive it.
  Attendance(const Options& options, Rng rng);

  // Whether the process is there from the beginning.
  bool begins(ProcessId process) const { return !later_.contains(process); }
  // Nothing more is planned. Those who come and go keep no run going that has fulfilled its properties.
  bool settled() const { return agenda_.done(); }
  bool is_over() const { return settled() && !(churn_ && churn_->awaits_return()); }

  // For a run in which nothing else is left to happen. It is not fair until those that are down have returned, and
  // it would never end if others went on leaving meanwhile. Returns when the next one returns, or kNoLimit.
  std::uint64_t end_churn(std::uint64_t now) {
    if (!churn_) return kNoLimit;
    churn_->end_departures();
    return std::max(churn_->next_tick(), now + 1);
  }

  // When to look again, given that otherwise something happens at `tick` (kNoLimit: never) and that it is now `now`.
  std::uint64_t next_tick(std::uint64_t tick, std::uint64_t now) const {
    if (!agenda_.done()) tick = std::min(tick, std::max(agenda_.next_tick(), now + 1));
    if (churn_ && tick != kNoLimit) tick = std::min(tick, std::max(churn_->next_tick(), now + 1));
    return tick;
  }

  // The next that is due at `tick`: planned ones first.
  std::optional<Agenda::Plan> take(std::uint64_t tick) {
    if (!agenda_.done() && agenda_.next_tick() <= tick) return agenda_.take();
    if (!churn_ || churn_->next_tick() > tick) return std::nullopt;
    const Agenda::Plan drawn = churn_->take();
    departed_.insert(drawn.process);
    return drawn;
  }

  const ProcessSet& departed() const { return departed_; }

 private:
  Agenda agenda_;
  std::optional<ChurnClock> churn_;
  ProcessSet later_;
  ProcessSet departed_;
};

}  // namespace parley::sim
