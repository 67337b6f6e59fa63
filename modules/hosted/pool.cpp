#include "modules/hosted/pool.hpp"

#include <array>
#include <memory>
#include <mutex>
#include <new>
#include <pthread.h>
#include <utility>

#include "protocols/core/scratch.hpp"
#include "support/sanitized.hpp"

namespace parley::hosted {
namespace {

constexpr std::size_t kBlockGrain = 16;
constexpr std::size_t kBlockSizes = 32;
// Threads exchange blocks in batches, so that one which only frees cannot hoard them.
constexpr std::size_t kBlocksPerBatch = 256;

struct FreeBlock {
  FreeBlock* next;
  FreeBlock* next_batch;  // of the first block of a batch in the depot
};

struct Shelf {
  FreeBlock* open = nullptr;
  std::size_t count = 0;      // of those, or more
  FreeBlock* full = nullptr;  // keeps a thread at the edge of a batch away from the depot
};

constinit std::mutex depot_mutex;
constinit std::array<FreeBlock*, kBlockSizes> depot{};

Shelf& shelf_at(std::size_t index) {
  return thread_scratch<std::array<Shelf, kBlockSizes>>()[index];
}

FreeBlock* freed(void* block, FreeBlock* next) {
  return std::construct_at(static_cast<FreeBlock*>(block), FreeBlock{next, nullptr});
}

bool is_pooled(std::size_t size) {
  return !kIsSanitized && size > 0 && size <= kBlockSizes * kBlockGrain;
}

void deposit(FreeBlock* batch, std::size_t index) {
  if (batch == nullptr) return;
  const std::lock_guard lock(depot_mutex);
  batch->next_batch = std::exchange(depot[index], batch);
}

void empty_shelves(void*) {
  for (std::size_t index = 0; index < kBlockSizes; ++index) {
    const Shelf shelf = std::exchange(shelf_at(index), {});
    deposit(shelf.open, index);
    deposit(shelf.full, index);
  }
}

// The destructor of a key runs after those of the thread's objects, which may give blocks back.
[[gnu::noinline]] void empty_shelves_at_exit() {
  static const pthread_key_t key = [] {
    pthread_key_t made{};
    pthread_key_create(&made, &empty_shelves);
    return made;
  }();
  pthread_setspecific(key, &depot);
}

FreeBlock* withdraw(std::size_t index) {
  const std::lock_guard lock(depot_mutex);
  return depot[index] == nullptr ? nullptr : std::exchange(depot[index], depot[index]->next_batch);
}

[[gnu::noinline]] void refill(Shelf& shelf, std::size_t index) {
  empty_shelves_at_exit();
  shelf.count = kBlocksPerBatch;
  shelf.open = shelf.full != nullptr ? std::exchange(shelf.full, nullptr) : withdraw(index);
  if (shelf.open != nullptr) return;
  const std::size_t size = (index + 1) * kBlockGrain;
  auto* const blocks = static_cast<char*>(::operator new(size* kBlocksPerBatch));
  for (std::size_t at = kBlocksPerBatch; at-- > 0;) shelf.open = freed(blocks + at * size, shelf.open);
}

}  // namespace

void* take_block(std::size_t size) {
  if (!is_pooled(size)) return ::operator new(size);
  Shelf& shelf = shelf_at((size - 1) / kBlockGrain);
  if (shelf.open == nullptr) refill(shelf, (size - 1) / kBlockGrain);
  --shelf.count;
  __builtin_prefetch(shelf.open->next, 1);
  return std::exchange(shelf.open, shelf.open->next);
}

void give_block(void* block, std::size_t size) noexcept {
  if (!is_pooled(size)) return ::operator delete(block);
  Shelf& shelf = shelf_at((size - 1) / kBlockGrain);
  if (shelf.count == 0) empty_shelves_at_exit();
  if (shelf.count == kBlocksPerBatch) {
    deposit(std::exchange(shelf.full, std::exchange(shelf.open, nullptr)), (size - 1) / kBlockGrain);
    shelf.count = 0;
  }
  ++shelf.count;
  shelf.open = freed(block, shelf.open);
}

}  // namespace parley::hosted
