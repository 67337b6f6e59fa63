// expect: Parley: an invariant must take the protocol's own
#include "protocols/core/facts.hpp"
#include "tests/compile_fail/protocol.hpp"

struct Bad : snippet::Protocol<bool, bool> {
  static bool is_clear(const Config&, const int& state) { return state == 0; }
  static constexpr std::array kInvariants{parley::each_process<&is_clear>("clear", "the state is clear")};
};

static_assert(!parley::kFactsOf<Bad>.properties.empty());
