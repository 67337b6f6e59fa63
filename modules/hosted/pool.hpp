// Small blocks of memory, kept in lists by size. A step makes dozens of values, and a worker drops a million at once.
// The general allocator would merge all those blocks, only to split them again.
#pragma once

#include <cstddef>
#include <vector>

namespace parley::hosted {

// Aligned as by operator new. Any thread may give a block back, with the size that it was taken with.
void* take_block(std::size_t size);
void give_block(void* block, std::size_t size) noexcept;

template <class T>
struct Pooled {
  using value_type = T;  // NOLINT(readability-identifier-naming): as allocators name it

  Pooled() = default;
  template <class Other>
  Pooled(const Pooled<Other>&) {}  // NOLINT(google-explicit-constructor): containers convert their allocators

  // NOLINTBEGIN(bugprone-sizeof-expression): T may be a pointer
  T* allocate(std::size_t count) { return static_cast<T*>(take_block(count * sizeof(T))); }
  void deallocate(T* first, std::size_t count) { give_block(first, count * sizeof(T)); }
  // NOLINTEND(bugprone-sizeof-expression)
  friend bool operator==(const Pooled&, const Pooled&) { return true; }
};

template <class T>
using PooledVector = std::vector<T, Pooled<T>>;

}  // namespace parley::hosted
