// The threads of a node, and their schedule within a step.
//
// One thread runs at a time, until it waits or reaches a scheduling point. A step ends when all wait. Parley gives each
// step a level and a seed, from which the order of threads is drawn, and whether one is held across later inputs.
#pragma once

#include <span>

#include "state.hpp"

namespace parley::kit::detail {

Thread& spawn(void* (*work)(void*), void* argument);
// Until all wait, or one fails.
void run_threads();
// Runs `work` on a thread that cannot wait. False if it needs a lock that another thread has.
bool run_view(void* (*work)(void*));
// Its threads never run again, and its memory is never freed.
void abandon(Node& node);

// False if the time has run out. `reason` is for findings.
bool await(const void* object, const char* reason, std::optional<Nanoseconds> timeout = {});
// Returns how many it has woken.
int wake(const void* object, int most = INT32_MAX);
void scheduling_point();
// None at a global, since a global cache locks more often on its first use, which must not shift the schedule.
void point_at(const void* object);
// One only if the node expects threads. The client's would otherwise race with a library that has none.
void point_after_effect();
// For a thread that looks for something to change. One that keeps doing so sleeps for a tick.
void poll_again(const void* object);
// For a thread that has computed for long, in each of the last blocks of its time slice. `frame` is that of the kit's
// function which its code has called.
void watch_block(const void* frame);
// The same for a thread that reads the clock or takes a lock, which it may be doing in a loop until that changes.
void watch_call(const void* frame);
// Leaves the thread for good.
[[noreturn]] void abandon_thread();
// Unwinds the thread, and ends it.
[[noreturn]] void exit_thread(void* result);
// False if it is no timer of a thread.
bool fire_thread(const std::string& timer);
void explain_blocked();

// fibers.cpp
void find_thread_locals();
void note_key(unsigned key, void (*destructor)(void*));
void destroy_thread_locals();
// Whether the address is that of a global or static variable that all nodes share.
bool is_global(const void* address);
// Where the loaded segment with that address begins and ends; both are 0 if there is none.
std::pair<std::uintptr_t, std::uintptr_t> segment_of(const void* address);
bool is_thread_local(const void* address);
// Of the running thread's registers, and of the part of its stack that is next above `frame`.
std::uint64_t shape_above(const void* frame);
void prepare_fiber(Thread& thread, void (*entry)());
void release_fiber(Thread& thread);
void enter_fiber(Thread& thread);
void begin_fiber();
void leave_fiber();
Stack stack_of(Thread& thread);

// globals.cpp
void find_node_globals(const std::vector<std::string>& names);
void save_globals(std::string& saved);
// Their first values if `saved` is empty.
void restore_globals(std::string_view saved);
bool is_node_global(const void* address);
void watch_globals();
// Around the initialisation of a global that nodes share. That is quiet, and does not count as a change.
void begin_first_use();
void end_first_use();
void explain_changed_globals();

inline bool lies_within(const void* address, std::span<const char> bytes) {
  return reinterpret_cast<std::uintptr_t>(address) - reinterpret_cast<std::uintptr_t>(bytes.data()) < bytes.size();
}

// coverage.cpp counts this down in the code under test.
inline constexpr std::uint64_t kBlocksPerTimeSlice = 1 << 22;  // some milliseconds, which no ordinary handler takes
inline constexpr std::uint64_t kWatchedBlocks = 256;           // more than a loop takes that only waits
inline constinit std::uint64_t blocks_left = kBlocksPerTimeSlice;

}  // namespace parley::kit::detail
