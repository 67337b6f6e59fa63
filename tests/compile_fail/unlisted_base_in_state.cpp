// expect: Parley: each listed base needs a BOOST_DESCRIBE_CLASS line
#include "tests/compile_fail/protocol.hpp"

struct Base {
  int term = 0;
};
struct Bad : Base {
  BOOST_DESCRIBE_CLASS(Bad, (Base), (), (), ())
};

static_assert(parley::Process<snippet::Protocol<Bad, snippet::Empty>>);
