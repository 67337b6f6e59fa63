// A property test: RapidCheck draws instances, and a short campaign attacks each (docs/testing.md).
#include <rapidcheck.h>

#include "cli/testing.hpp"
#include "protocols/broadcast/bracha/bracha.hpp"

int main() {
  const parley::Testbed bracha = parley::testbed<parley::bracha::Protocol>();
  const bool holds = rc::check("Bracha's broadcast keeps its promises whatever t processes do", [&] {
    const int n = *rc::gen::inRange(4, 8);
    const int seed = *rc::gen::inRange(1, 1'000'000);
    RC_ASSERT(bracha.with("n", n).with("t", (n - 1) / 3).with("seed", seed).attack(0.02).holds());
  });
  return holds ? 0 : 1;
}
