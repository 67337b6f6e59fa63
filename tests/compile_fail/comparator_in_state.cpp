// expect: Parley: the comparator of a map or set must be a class with a default constructor
#include "tests/compile_fail/protocol.hpp"

using Bad = std::set<int, bool (*)(int, int)>;

static_assert(parley::Process<snippet::Protocol<Bad, snippet::Empty>>);
