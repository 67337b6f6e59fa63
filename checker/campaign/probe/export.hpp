// A probe is a second build of a protocol's handlers, with GCC's arc counters (--coverage) and the standard library's
// bounds checks. This is the one symbol that it exports, `parley_probe`.
#pragma once

#include "protocols/core/erased.hpp"

namespace parley::faults {

struct ProbeExport {
  const char* folder = "";                         // lines of files below it are the protocol's own
  void (*add_handlers)(ProtocolTable&) = nullptr;  // replaces those of the table
  const void* const* counters = nullptr;           // the address of GCC's gcov_info
};

}  // namespace parley::faults
