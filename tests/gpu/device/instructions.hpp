// The integer instructions of PTX, but for those that transfer control.
#pragma once

#include <array>
#include <string_view>

#include "tests/gpu/device/memory.hpp"

namespace parley::gpu::device {

struct Thread {
  Memory& global;
  Memory& local;
  Memory& parameters;
  bool carry = false;
};

// Indices of registers, in the order of the text. A number is a register that holds it, a vector is its elements, and
// an address is a base and an offset.
using Operands = std::array<std::uint32_t, 6>;

using Execute = void (*)(std::uint64_t* registers, const Operands& operands, Thread& thread);

// Null if it is not known with so many operands. The moves from and to a vector are called "pack" and "unpack".
Execute find_instruction(std::string_view opcode, std::size_t operands);

}  // namespace parley::gpu::device
