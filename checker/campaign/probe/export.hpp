// A probe is a second build of a protocol's handlers, with GCC's arc counters (--coverage), its hooks for comparisons
// and the standard library's bounds checks. This is the one symbol that it exports, `parley_probe`.
#pragma once

#include "protocols/core/erased.hpp"

namespace parley::faults {

// Of one executed comparison of integers. The compiler does not tell the relation, nor whether they are signed.
struct Operands {
  const void* site = nullptr;
  std::array<std::uint64_t, 2> bits{};
  std::uint8_t bytes = 0;
  bool is_first_constant = false;
};

// The hooks write at `next`, until it reaches `end`.
struct OperandLog {
  Operands* next = nullptr;
  Operands* end = nullptr;
};

struct ProbeExport {
  const char* folder = "";                         // lines of files below it are the protocol's own
  void (*add_handlers)(ProtocolTable&) = nullptr;  // replaces those of the table
  const void* const* counters = nullptr;           // the address of GCC's gcov_info
  OperandLog* operands = nullptr;
};

}  // namespace parley::faults
