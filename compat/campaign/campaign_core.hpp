// The part of a campaign that no protocol matters to: which runs are made, by how many threads, and what they add up
// to.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "checker/campaign/coverage.hpp"
#include "checker/campaign/search/cutoff.hpp"
#include "compat/campaign/guide.hpp"
#include "checker/campaign/model/instance.hpp"
#include "checker/campaign/options.hpp"
#include "checker/campaign/result.hpp"
#include "checker/campaign/model/swarm.hpp"
#include "protocols/core/property.hpp"

namespace parley::faults {

// Makes runs, one after the other (run.hpp).
class Runner {
 public:
  Runner() = default;
  virtual ~Runner() = default;
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  // Whether the run violates a property.
  virtual bool violates(std::uint64_t seed, const Lineage& lineage, Coverage& coverage) = 0;

  // What the last run saw of abstract states that `guide` does not know; from then on `guide` is asked.
  void look_for_news(const Guide* guide) { guide_ = guide; }
  const std::vector<std::uint64_t>& news() const { return news_; }
  const std::vector<std::uint32_t>& features() const { return features_; }
  const std::vector<Sighting>& sightings() const { return sightings_; }
  const std::uint32_t& steps() const { return step_; }
  // Those in which other draws would have made a difference; 0: all.
  std::uint32_t faulty_steps() const { return faulty_steps_; }
  // Asked after a handler has failed.
  virtual bool is_in_a_liars_step() const { return false; }
  // A run counts itself when it ends. One that a failing handler has ended is counted by whoever caught the failure.
  virtual void count_run(Coverage& /*coverage*/) {}
  // Runs are given up, unjudged, once `cutoff` has passed. It must outlive this object.
  void give_up_at(Cutoff* cutoff) { cutoff_ = cutoff; }

 protected:
  const Guide* guide_ = nullptr;
  Cutoff* cutoff_ = nullptr;
  std::vector<std::uint64_t> news_;
  std::vector<std::uint32_t> features_;  // those that the guide calls rare
  std::vector<Sighting> sightings_;
  std::uint32_t step_ = 0;
  std::uint32_t faulty_steps_ = 0;
};

// What a campaign has to know of the protocol.
struct CampaignTarget {
  SwarmSpace space;
  std::span<const PropertyInfo> properties;
  std::function<std::unique_ptr<Runner>()> make_runner;  // thread-safe; one a thread
  // Makes the run again, recorded, and shrinks it.
  std::function<Finding(std::uint64_t run, const Lineage&, Cutoff&)> explain;
};

CampaignResult run_campaign(const CampaignOptions& options, const CampaignTarget& target);

// With room for what the target has.
Coverage empty_coverage(const SwarmSpace& space, std::span<const PropertyInfo> properties);

}  // namespace parley::faults
