// The parts of the tracer that depend on x86-64. This header controls the time and randomness that a program gets
// without a system call: from its auxiliary vector, and from instructions. clock.hpp replaces the vDSO, registers.hpp
// names the registers of a call, and breakpoints.hpp and spins.hpp stop threads that make no call.
#pragma once

#include "protocols/core/random.hpp"
#include "tracer/process/thread.hpp"
#include "tracer/x86/clock.hpp"

namespace parley::tracer {

std::string random_bytes(Rng& rng, std::size_t size);

// Returns the address of its vDSO, or 0. REQUIRES: the thread is stopped at the end of execve.
Word prepare_program(Thread& thread, const Clock& clock, Rng& rng);

// SYSCALL, RDTSC, RDTSCP and CPUID have stops of their own.
bool is_at_trapped_instruction(const Thread& thread);

// For a thread stopped by SIGSEGV. Returns whether the cause was RDTSC, RDTSCP or CPUID, which is then carried out.
bool emulate_instruction(Thread& thread, Clock& clock);

}  // namespace parley::tracer
