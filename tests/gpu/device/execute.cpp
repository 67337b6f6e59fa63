#include <algorithm>
#include <utility>

#include "tests/gpu/device/program.hpp"

namespace parley::gpu::device {
namespace {

constexpr std::uint64_t kEndless = 200'000'000;  // instructions of one call

using Position = std::array<std::uint64_t, kSpecialRegisters.size()>;

Function& function_named(Program& program, const std::string& name) {
  const auto found = program.functions.find(name);
  if (found == program.functions.end()) throw Fault("no function is called " + name);
  return found->second;
}

template <class Values>
void pass(const Values& from, const Variables& to) {
  if (!std::ranges::equal(from, to, [](const auto& a, const auto& b) { return a.size() == b.size(); }))
    throw Fault("arguments do not fit their parameters");
  for (std::size_t i = 0; i < to.size(); ++i) std::ranges::copy(from[i], to[i].begin());
}

// Returns the number of instructions, with those of its callees.
std::uint64_t run_function(Program& program, Function& function, const Position& position, Thread& thread) {
  if (std::exchange(function.is_running, true)) throw Fault("recursion is not supported");
  for (const std::span<std::byte> local : function.locals) std::memset(local.data(), kPoison, local.size());
  std::uint64_t* const registers = function.registers.data();
  std::ranges::copy(position, registers);
  std::uint64_t count = 0;
  for (const Statement* next = function.body.data();;) {
    const Statement& now = *next++;
    ++count;
    if (now.guard != 0 && (registers[now.guard] != 0) == now.is_guard_negated) continue;
    if (now.kind == Statement::Kind::kCompute) {
      now.execute(registers, now.operands, thread);
    } else if (now.kind == Statement::Kind::kBranch) {
      if (count > kEndless) throw Fault("a thread does not end");
      if (registers[now.operands[0]] >= function.body.size()) throw Fault("a label is not defined");
      next = &function.body[registers[now.operands[0]]];
    } else if (now.kind == Statement::Kind::kCall) {
      const Call& call = function.calls[now.operands[0]];
      Function& callee = function_named(program, call.callee);
      pass(call.arguments, callee.parameters);
      count += run_function(program, callee, position, thread);
      pass(callee.results, call.results);
    } else {
      function.is_running = false;
      return count;
    }
  }
}

}  // namespace

Counts execute(Program& program, const Launch& launch, Memory& global) {
  Function& kernel = function_named(program, launch.kernel);
  if (launch.blocks == 0 || launch.threads == 0 || launch.threads > kernel.most_threads)
    throw Fault("the shape of a launch is not valid");
  pass(launch.arguments, kernel.parameters);
  Counts counts;
  // Backwards, so that a thread that writes past its own output spoils a finished one.
  for (unsigned block = launch.blocks; block-- > 0;) {
    for (unsigned index = launch.threads; index-- > 0;) {
      Thread thread{global, program.local, program.parameters};
      const std::uint64_t count = run_function(program, kernel, {index, launch.threads, block, launch.blocks}, thread);
      counts.all += count;
      counts.longest_thread = std::max(counts.longest_thread, count);
    }
  }
  return counts;
}

}  // namespace parley::gpu::device
