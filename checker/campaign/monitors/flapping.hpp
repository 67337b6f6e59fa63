// When relapses violate an `eventually always` property. The rule is that of a stall, with the whole healthy phase as
// the wait: a relapse within a cycle is a proof, and one after the derived bound is a violation.
#pragma once

#include "checker/campaign/monitors/declared_bounds.hpp"
#include "checker/campaign/monitors/derived_bound.hpp"
#include "checker/campaign/monitors/epochs.hpp"
#include "checker/campaign/monitors/recurrence.hpp"
#include "checker/campaign/monitors/settling.hpp"

namespace parley::faults::campaign {

class Flapping {
 public:
  // The healthy phase begins now. `enough` is as for Recurrence.
  Flapping(Execution& run, const Healing& healing, Settling& settling, std::uint64_t enough)
      : run_(run), healing_(healing), settling_(settling), enough_(enough), phase_(run.world) {}

  // After each round. Returns the ending of a phase that has violated a property.
  std::optional<Ending> end_round(const DeclaredBounds& declared, DerivedBound& derived, std::uint64_t own_steps);

 private:
  Execution& run_;
  const Healing& healing_;
  Settling& settling_;
  std::uint64_t enough_;
  Epochs phase_;
  Time healed_at_ = run_.world.now;
  std::optional<Recurrence> recurrence_;
};

}  // namespace parley::faults::campaign
