// Runs code under test so that its failure is a result and not the end of the program.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "support/function_ref.hpp"

namespace parley {

struct Failure {
  enum class Kind : std::uint8_t { kException, kCheck, kSignal, kHang };

  Kind kind = Kind::kException;
  std::string text;  // continues "the handler ...", as in "threw map::at"

  // Whether the code stopped at an arbitrary instruction, so that what it worked on cannot even be destroyed.
  bool leaves_damage() const { return kind == Kind::kSignal || kind == Kind::kHang; }
};

inline constexpr double kHangSeconds = 2;
// As `hang_seconds`, where the work may rightly need any time and memory: std::bad_alloc then passes through too.
inline constexpr double kAnyResources = 1e9;

// Calls `work`, and says how it failed: by an exception, a failed check(), a fatal signal, or by using `hang_seconds`
// of CPU time while `progress` stays the same. InputError and EnvironmentError pass through. Except after an exception,
// the local variables of `work` are not destroyed, so it must not hold a lock. Calls may nest, on any thread.
std::optional<Failure> contain(FunctionRef<void()> work, const std::uint32_t& progress,
                               double hang_seconds = kHangSeconds);

// Gives up an object that failed code worked on.
template <class T>
void discard(std::unique_ptr<T>& object, const Failure& failure) {
  if (failure.leaves_damage()) static_cast<void>(object.release());  // NOLINT(bugprone-unused-return-value)
  object.reset();
}

}  // namespace parley
