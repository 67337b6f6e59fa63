// A crash inside the allocator must end the program, not hang it.
#include <cstddef>
#include <cstring>
#include <gtest/gtest.h>
#include <thread>

#include "support/contain.hpp"

namespace parley::locked_heap {

// Overwrites the size of the next block, which glibc checks while it holds its lock.
void overflow_and_free() {
  constexpr std::size_t kBytes = 4096 + 8;
  std::thread([] {}).join();  // a program that never had a second thread takes no lock
  void* const volatile block = ::operator new(kBytes);
  const volatile std::size_t too_many = kBytes + 8;
  std::memset(block, 0xff, too_many);
  ::operator delete(block);
}

TEST(ContainDeathTest, ACrashInsideTheAllocatorEndsTheProgram) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__) || !defined(__GLIBC__)
  GTEST_SKIP() << "needs glibc's allocator";
#endif
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const std::uint32_t progress = 0;
  EXPECT_EXIT(static_cast<void>(contain([] { overflow_and_free(); }, progress)), testing::ExitedWithCode(1),
              "corrupted the heap");
}

}  // namespace parley::locked_heap
