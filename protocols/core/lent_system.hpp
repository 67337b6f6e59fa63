// Gives a user's handler the node's clock and choices when it asks the system for the time or for randomness.
//
// The Stepper marks the thread for the length of a step. The library replaces the C library's functions
// (modules/system_calls.cpp), and on a marked thread they answer from here. So every engine can repeat the
// step. A real node passes the system's own answers on, and keeps them among the step's choices for replay.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "protocols/core/choices.hpp"
#include "protocols/core/ids.hpp"
#include "support/function_ref.hpp"

namespace parley {

// Only the protocols that were added borrow: the handlers of other kinds of targets do real input and output.
void add_system_borrower(std::string_view protocol);
bool borrows_system(std::string_view protocol);
bool has_system_borrowers();

// Lives for one step.
class LentSystem {
 public:
  LentSystem() = default;
  ~LentSystem() {
    if (is_lent_) [[unlikely]]
      end_loan();
  }
  LentSystem(const LentSystem&) = delete;
  LentSystem& operator=(const LentSystem&) = delete;

  void lend(ProcessId self, Choices& choices);
  // Throws NoClock if the handler has read a clock that the engine lacks. The reading itself must not throw.
  void take_back() {
    if (is_lent_) [[unlikely]]
      settle_loan();
  }

 private:
  void end_loan();
  void settle_loan();

  bool is_lent_ = false;
};

// The answers. `real` asks the system. REQUIRES: is_in_handler() (support/contained_step.hpp).
namespace lent {

std::uint64_t nanoseconds(bool is_calendar, FunctionRef<std::uint64_t()> real);
void fill_randomly(std::string_view call, std::span<std::byte> bytes, FunctionRef<void()> real);
// As the C library's generator. After seed_generator() it gives that seed's sequence until the step ends.
std::int32_t next_of_generator(std::string_view call, FunctionRef<std::int32_t()> real);
void seed_generator(unsigned seed, FunctionRef<void()> real);

}  // namespace lent

enum class SystemUse : std::uint8_t { kRandomness, kFile, kEnvironment, kSocket, kThread, kCount };

// Of each kind, the process keeps the first use by a handler. Empty: none.
void note_system_use(SystemUse use, std::string_view detail);
std::string first_system_use(SystemUse use);
void forget_system_uses();

}  // namespace parley
