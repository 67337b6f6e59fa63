// Keeps the deadlines that declared bounds on progress set in a healthy phase. It sees only outputs and time.
#pragma once

#include <vector>

#include "checker/campaign/monitors/healing.hpp"

namespace parley::faults::campaign {

// The options' bounds, where they give any, and else the property's own.
ProgressBounds bounds_of(const PropertyInfo& property, const CampaignOptions& options);

class DeclaredBounds {
 public:
  // Healthy time begins now. `delay` is the longest that a message takes.
  DeclaredBounds(const Execution& run, PropertySet judged, Time delay);

  bool empty() const { return watches_.empty(); }
  PropertySet bounded() const { return bounded_; }      // by `within`
  PropertySet recurring() const { return recurring_; }  // by `again_within`
  PropertySet shorter_than(Time wait) const;
  // REQUIRES: bounded() contains the property.
  MissedBound within(std::size_t property) const;

  // `opened` have become unfulfilled at this instant, and outputs have `tested` the others.
  void note(Time now, PropertySet opened, PropertySet tested);
  // A bound that runs out before `next`, if `open` stay unfulfilled and there is no output until then.
  std::optional<MissedBound> missed_before(Time next, PropertySet open, Execution& run) const;

 private:
  struct Watch {
    std::size_t property = 0;
    std::optional<Time> within;
    std::optional<Time> again_within;
    Time opened_at = 0;
    Time tested_at = 0;
  };

  std::vector<Watch> watches_;
  PropertySet bounded_;
  PropertySet recurring_;
  Time healed_at_;
};

}  // namespace parley::faults::campaign
