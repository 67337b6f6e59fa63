// expect: Parley: an integer or enumeration has at most 64 bits
#include "tests/compile_fail/protocol.hpp"

enum class Bad : __uint128_t {};

static_assert(parley::Process<snippet::Protocol<Bad, snippet::Empty>>);
