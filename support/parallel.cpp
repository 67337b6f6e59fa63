#include "support/parallel.hpp"

#include <algorithm>
#include <atomic>
#include <exception>
#include <thread>
#include <vector>

namespace parley {

void fork_join(unsigned threads, FunctionRef<void(unsigned)> work) {
  std::exception_ptr first_error;
  std::atomic<bool> failed{false};
  const auto guarded = [&](unsigned index) {
    try {
      work(index);
    } catch (...) {
      if (!failed.exchange(true)) first_error = std::current_exception();
    }
  };
  {
    std::vector<std::jthread> others;
    for (unsigned index = 1; index < threads; ++index) others.emplace_back(guarded, index);
    guarded(0);
  }
  if (first_error) std::rethrow_exception(first_error);
}

void parallel_for(std::uint64_t count, unsigned threads, FunctionRef<void(std::uint64_t)> body) {
  std::atomic<std::uint64_t> next{0};
  fork_join(static_cast<unsigned>(std::min<std::uint64_t>(threads, count)), [&](unsigned) {
    try {
      for (std::uint64_t index = next++; index < count; index = next++) body(index);
    } catch (...) {
      next = count;
      throw;
    }
  });
}

}  // namespace parley
