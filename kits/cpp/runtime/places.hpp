// Lines of the source, for findings and refusals. They come from addr2line, if that is installed.
#pragma once

#include "state.hpp"

namespace parley::kit::detail {

struct Frame {
  std::string function;
  std::string file;
  std::uint64_t line = 0;
};

// The program's own machine code.
struct Code {
  std::uintptr_t base = 0;  // what the loader has added to its addresses
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;

  bool contains(std::uintptr_t address) const { return address - begin < end - begin; }
};
inline constinit Code own_code;

void prepare_places();
std::string own_file();
Stack stack_here();
// Of the call that returns there, the innermost first, without those of the system's headers and the kit.
const std::vector<Frame>& frames_at(std::uintptr_t return_address);
// The first three, since the first two are often helpers.
std::string places_in(const Stack& stack);

// failures.cpp
void catch_failures();
// Not 0 while the process reports a crash.
inline constinit int fatal_signal = 0;

// sandbox.cpp
void forbid_other_calls();
[[noreturn]] void refuse_call(const std::string& name);

}  // namespace parley::kit::detail
