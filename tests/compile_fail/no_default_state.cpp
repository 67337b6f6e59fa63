// expect: each need a public default constructor
#include "modules/missing_members.hpp"
#include "tests/compile_fail/protocol.hpp"

struct Bad {
  explicit Bad(int) {}
};

static_assert(parley::modules::has_required_members<snippet::Protocol<Bad, bool>>());
