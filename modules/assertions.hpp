// For the one generated file of a module or probe: a failed assert becomes a failed check(), so that the finding names
// its place and condition. Modules bind their own symbols first, so no other code is affected.
#pragma once

#include "support/check.hpp"

// NOLINTNEXTLINE(*-reserved-identifier,readability-*,misc-definitions-in-headers): replaces the C library's function
extern "C" void __assert_fail(const char* condition, const char* file, unsigned line, const char*) noexcept {
  parley::broken_invariant(condition, file, static_cast<int>(line));
}
