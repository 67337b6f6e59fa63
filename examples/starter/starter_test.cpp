// RapidCheck draws instances, and a short campaign attacks each. A failure prints its explanation and a scenario.
#include "starter.hpp"

#include <rapidcheck.h>

#include "parley/testing.hpp"

int main() {
  const parley::Testbed testbed = parley::testbed<parley::starter::Protocol>();
  const bool holds = rc::check("the properties hold whatever t processes do", [&] {
    const int n = *rc::gen::inRange(4, 8);
    const int seed = *rc::gen::inRange(1, 1'000'000);
    RC_ASSERT(testbed.with("n", n).with("t", (n - 1) / 3).with("seed", seed).attack(0.02).holds());
  });
  return holds ? 0 : 1;
}
