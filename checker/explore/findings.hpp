// What the engines share: judging new states and ends, and the watch over the limits.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>

#include "checker/explore/search.hpp"

namespace parley::explore {

// Which properties still lack a finding, and how a finding bears on the search.
class Judge {
 public:
  Judge(const System& system, PropertySet stop_at);

  // The properties that `state` is the first to violate or witness, among those not found before.
  PropertySet on_new(const std::uint32_t* state) const {
    const Judgement judgement = system_->judge(state);
    return PropertySet{(judgement.broken.bits | judgement.witnessed.bits) & open_.bits};
  }
  PropertySet on_end(const std::uint32_t* state) const {
    return PropertySet{system_->unfulfilled(state).bits & open_.bits};
  }

  // Marks `found` as found; returns whether the search is over.
  bool close(PropertySet found) {
    open_.bits &= ~found.bits;
    return ends_search(found);
  }
  bool ends_search(PropertySet found) const { return (found.bits & last_.bits) != 0; }

 private:
  const System* system_;
  PropertySet open_;
  PropertySet last_;  // the properties whose finding is a violation that ends the search
};

// Another search that is given time whenever the limits are checked, on that thread. Returns whether it has found a
// violation, which ends this search with Outcome::kViolation and without a path.
using Rival = std::function<bool(const Progress&)>;

// Holds the clock, the stop flag and the progress callback.
class Watch {
 public:
  explicit Watch(const Limits& limits, Rival rival = {})
      : limits_(&limits), rival_(std::move(rival)), start_(std::chrono::steady_clock::now()), last_(start_) {}

  // Counts time that was spent before a checkpoint.
  void add_seconds(double before) {
    start_ -= std::chrono::duration_cast<std::chrono::steady_clock::duration>(std::chrono::duration<double>(before));
  }

  double seconds() const { return std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count(); }

  // Why the search must end now, if it must. Looks at the clock: call it when it is due.
  std::optional<Outcome> over(const Progress& so_far);

  // To be asked after each state: whether it is time to ask over(). A state takes a microsecond, or a thousand of them
  // where a long run has piled up messages, so how many may pass depends on how long the last ones took.
  bool is_due();

  // Safe from any thread.
  bool interrupted() const { return limits_->interrupted(); }

 private:
  const Limits* limits_;
  Rival rival_;
  std::chrono::steady_clock::time_point start_;
  std::chrono::steady_clock::time_point last_;
  std::chrono::steady_clock::time_point paced_ = start_;  // when it was last due
  std::uint32_t stride_ = 1;                              // states between that time and the next
  std::uint32_t passed_ = 0;                              // of them
};

// As search(). REQUIRES: an exhaustive engine.
SearchResult search_beside(const Rival& rival, System& system, Engine engine, const Limits& limits, unsigned threads,
                           PropertySet stop_at);

SearchResult breadth_first(System& system, const Limits& limits, unsigned threads, PropertySet stop_at,
                           const Rival& rival = {});
// REQUIRES: limits.peers.
SearchResult shared_search(System& system, const Limits& limits, PropertySet stop_at, const Rival& rival = {});
SearchResult depth_first(System& system, const Limits& limits, PropertySet stop_at, const Rival& rival = {});
SearchResult random_walks(System& system, const Limits& limits, const Walks& walks, PropertySet stop_at);

}  // namespace parley::explore
