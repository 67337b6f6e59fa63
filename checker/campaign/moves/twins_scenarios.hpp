// Every scenario of a pair of twins, one after the other rather than drawn (S. Bano, A. Sonnino, A. Chursin, D.
// Perelman, Z. Li, A. Ching, D. Malkhi, "Twins: BFT Systems Made Robust", OPODIS 2021): one server runs in two copies;
// in each scene the others are dealt to the two, and the two parts do not hear each other. Clients hear and are heard
// by all.
//
// In the paper a round ends for all at once and a scenario also names its leader. Here a scene ends when nothing is
// left to deliver and time-outs are due, and leaders are those that the protocol makes of it.
#pragma once

#include <cstdint>
#include <vector>

#include "checker/campaign/model/execution.hpp"
#include "checker/campaign/model/swarm.hpp"

namespace parley::faults {

struct TwinsScenario {
  ProcessId twin;
  std::vector<ProcessSet> sides = {};  // by scene: those whom the twin's second copy hears and speaks to
};

class TwinsScenarios {
 public:
  // `space` must outlive this object.
  explicit TwinsScenarios(const SwarmSpace& space) : space_(space) {}

  // Who is the twin, and who is dealt to its second copy in each scene. At most 2^62.
  std::uint64_t count() const;

  // The scenario of run number `run`. A campaign of fewer runs than scenarios takes them at even distances.
  TwinsScenario choose(std::uint64_t run) const;

 private:
  const SwarmSpace& space_;
};

// What a twin draws in a step of that scene; after the last of them all others have to do with its first copy.
std::vector<std::uint64_t> deal_of(const TwinsScenario& scenario, std::size_t scene, std::uint32_t n);

// Resets `run` and makes its faulty phase. What a scene withholds is lost at the end where the fault model allows it,
// and stays in flight otherwise.
void follow_scenario(campaign::Execution& run, const TwinsScenario& scenario);

}  // namespace parley::faults
