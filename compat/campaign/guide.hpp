// Coverage guidance: runs that had a rare feature or came to new abstract states (protocols/core/outline.hpp) become
// parents. A feature is a branch of a handler or a kind of message, with roughly how often a run had it. A child has
// its parent's configuration, mix of faults and events up to a drawn step, and goes its own way from there.
// Most children start at a landmark: the step at which their parent reached a rare contrast (contrasts.hpp).
//
// The guide changes between generations of runs only, so that a campaign stays a function of its seed, whatever the
// number of threads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "compat/campaign/contrasts.hpp"
#include "compat/campaign/hash_set.hpp"
#include "protocols/core/random.hpp"

namespace parley::faults {

// From step `from_step` on, a run draws from stream number `stream` of its campaign's seed.
struct Segment {
  std::uint64_t stream = 0;
  std::uint32_t from_step = 0;
};
// The first segment begins at step 0 and draws the mix; from_step grows.
using Lineage = std::vector<Segment>;

// A run with abstract states that were not known before its generation, or with features that were rare.
struct Novelty {
  Lineage lineage;
  std::vector<std::uint64_t> states;
  std::uint32_t steps = 0;
  std::vector<std::uint32_t> features = {};
  std::vector<Sighting> sightings = {};
};

class Guide {
 public:
  // What run number `run` is made of. Pure.
  Lineage choose(std::uint64_t seed, std::uint64_t run) const;
  bool knows(std::uint64_t state) const { return known_.contains(state); }
  std::size_t states() const { return known_.size(); }

  // REQUIRES: times > 0.
  static std::uint32_t feature_of(std::size_t counter, std::uint64_t times) {
    return static_cast<std::uint32_t>(kBuckets * counter + (times > 1 ? 1 : 0) + (times > 3 ? 1 : 0) +
                                      (times > 15 ? 1 : 0));
  }
  bool is_rare(std::uint32_t feature) const { return feature >= seen_.size() || seen_[feature] < rare_below_; }
  bool is_rare(Sighting sighting) const;
  // By counter: whether any run had it.
  std::vector<bool> counted() const;

  // Ends a generation; `found` in order of runs, of which there were `runs` so far.
  void learn(const std::vector<Novelty>& found, std::uint64_t runs = 0);

 private:
  static constexpr std::size_t kBuckets = 4;

  struct Parent {
    Lineage lineage;
    std::uint32_t steps = 0;
    std::size_t weight = 0;  // new states
  };

  // Where a run had a contrast.
  struct Landmark {
    std::uint64_t runs = 0;  // that had it, counted while it is rare
    std::uint32_t step = 0;
    Lineage lineage;
  };

  Lineage return_to_landmark(Rng& rng, std::uint64_t run) const;
  void learn_sightings(const std::vector<Novelty>& found, std::uint64_t runs);
  const Parent& draw_parent(std::uint64_t first, std::uint64_t second) const;
  void learn_features(const std::vector<Novelty>& found, std::uint64_t runs);

  std::vector<std::uint64_t> seen_;  // runs by feature, counted while it is rare
  std::vector<Parent> latest_;       // by feature
  std::vector<std::uint32_t> rare_;  // the rarest first
  std::uint64_t rare_below_ = 1;
  std::vector<Landmark> landmarks_;                         // by contrast
  std::vector<std::pair<double, std::uint32_t>> weighted_;  // rare contrasts, each with the sum of weights up to it
  std::uint64_t common_from_ = 1;                           // runs
  HashSet known_;
  std::vector<Parent> parents_;
  std::size_t oldest_ = 0;  // of the parents, once there are as many as are kept
  bool fruitful_ = false;   // the last generation found something new
};

}  // namespace parley::faults
