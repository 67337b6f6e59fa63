// expect: Parley: kInvariants must be public
#include "protocols/core/facts.hpp"
#include "tests/compile_fail/protocol.hpp"

class Bad : public snippet::Protocol<bool, bool> {
  static bool is_clear(const Config&, const bool& state) { return !state; }
  static constexpr std::array kInvariants{parley::each_process<&is_clear>("clear", "the state is clear")};
};

static_assert(!parley::kFactsOf<Bad>.properties.empty());
