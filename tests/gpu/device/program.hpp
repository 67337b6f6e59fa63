// An interpreter for PTX whose threads do not communicate, and so may run one after another.
#pragma once

#include <string>

#include "tests/gpu/device/instructions.hpp"

namespace parley::gpu::device {

// The first registers of every function.
inline constexpr std::array<std::string_view, 4> kSpecialRegisters{"%tid.x", "%ntid.x", "%ctaid.x", "%nctaid.x"};

struct Statement {
  enum class Kind : std::uint8_t { kCompute, kBranch, kCall, kReturn };

  Execute execute = nullptr;
  Operands operands{};      // of a branch, the register that holds its target; of a call, its index in `calls`
  std::uint32_t guard = 0;  // a predicate, or 0 for none
  bool is_guard_negated = false;
  Kind kind = Kind::kCompute;
};

using Variables = std::vector<std::span<std::byte>>;

struct Call {
  std::string callee;
  Variables arguments;
  Variables results;
};

// Recursion is refused, so one copy of the registers and variables is enough.
struct Function {
  std::vector<Statement> body;
  std::vector<Call> calls;
  std::vector<std::uint64_t> registers;
  Variables parameters;
  Variables results;
  Variables locals;
  std::uint64_t most_threads = 1024;  // of a block
  bool is_running = false;
};

struct Program {
  std::map<std::string, Function> functions;
  Memory local;
  Memory parameters;
};

// Throws Fault for whatever it does not know, even in code that never runs.
Program read_ptx(std::string_view text);

struct Launch {
  std::string kernel;
  unsigned blocks = 0;
  unsigned threads = 0;  // of a block
  std::vector<std::vector<std::byte>> arguments;
};

// Executed instructions.
struct Counts {
  std::uint64_t all = 0;
  std::uint64_t longest_thread = 0;
};

// Throws Fault.
Counts execute(Program& program, const Launch& launch, Memory& global);

}  // namespace parley::gpu::device
