#include "checker/explore/seen_set.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <new>
#include <sys/mman.h>
#include <thread>
#include <utility>
#include <vector>

#include "support/parallel.hpp"

namespace parley::explore {

namespace {

constexpr std::size_t kFirstSlots = std::size_t{1} << 16;
constexpr std::size_t kHugePage = std::size_t{1} << 21;
constexpr std::size_t kWorthThreads = std::size_t{1} << 18;  // slots to move

std::size_t mapped_bytes(std::size_t slots) {
  constexpr std::size_t kPage = 4096;
  return (slots * sizeof(std::uint64_t) + kPage - 1) / kPage * kPage;
}

// Address space without memory. It begins where a huge page may: a table that moves there takes its huge pages along.
void* reserve_space(std::size_t bytes) {
  void* const space = mmap(nullptr, bytes + kHugePage, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (space == MAP_FAILED) throw std::bad_alloc();
  auto* const begin = static_cast<std::byte*>(space);
  const std::size_t before = kHugePage - reinterpret_cast<std::uintptr_t>(begin) % kHugePage;
  munmap(begin, before);
  if (before < kHugePage) munmap(begin + before + bytes, kHugePage - before);
  return begin + before;
}

}  // namespace

void SeenSet::Unmap::operator()(std::uint64_t* slots) const {
  munmap(slots, bytes);
}

SeenSet::SeenSet() : slot_count_(kFirstSlots), slots_(allocate(kFirstSlots)) {}

// Anonymous memory comes zeroed, and in huge pages where the system has them: fewer misses of the address cache.
SeenSet::Slots SeenSet::allocate(std::size_t slots) {
  const std::size_t bytes = mapped_bytes(slots);
  void* const space = reserve_space(bytes);
  Slots memory(static_cast<std::uint64_t*>(space), Unmap{bytes});
  if (mprotect(space, bytes, PROT_READ | PROT_WRITE) != 0) throw std::bad_alloc();
  madvise(space, bytes, MADV_HUGEPAGE);  // advice: a refusal costs speed only
  return memory;
}

std::size_t SeenSet::grown(std::size_t wanted) const {
  std::size_t slots = slot_count_;
  while (wanted * 5 > slots * 4) slots += slots / 2;
  return (slots + kBucket - 1) / kBucket * kBucket;
}

std::size_t SeenSet::growth_bytes(std::size_t size, std::size_t count) const {
  return has_room(size, count) ? 0 : grown(size + count) * sizeof(std::uint64_t);
}

void SeenSet::grow(std::size_t wanted, unsigned threads) {
  std::vector<Displaced> displaced(threads);
  for (Displaced& some : displaced) some.reserve(kFirstSlots / kBucket);  // there are a few dozen at most
  const std::size_t slots = grown(wanted);
  const std::size_t bytes = mapped_bytes(slots);
  void* const space = reserve_space(bytes);
  void* const memory =
      mremap(slots_.get(), slots_.get_deleter().bytes, bytes, MREMAP_MAYMOVE | MREMAP_FIXED, space);  // grows in place
  if (memory == MAP_FAILED) throw std::bad_alloc();
  static_cast<void>(slots_.release());
  slots_ = Slots(static_cast<std::uint64_t*>(memory), Unmap{bytes});
  spread(std::exchange(slot_count_, slots), displaced);
  for (const Displaced& some : displaced)
    for (const std::uint64_t fingerprint : some) insert(fingerprint);
}

// The home of a fingerprint is the further up the larger the table. So from the top down each range moves into slots
// above it, which are new or done with, and threads can share a range.
void SeenSet::spread(std::size_t old_count, std::vector<Displaced>& displaced) {
  const double shrinking = static_cast<double>(old_count) / static_cast<double>(slot_count_);
  for (std::size_t until = old_count; until > 0;) {
    const auto from = static_cast<std::size_t>(static_cast<double>(until) * shrinking);
    const std::size_t shares = until - from < kWorthThreads ? 1 : displaced.size();
    const std::size_t share = (until - from + shares - 1) / shares;
    fork_join(static_cast<unsigned>(shares), [&](unsigned index) {
      move_up(from + index * share, std::min(from + (index + 1) * share, until), until, displaced[index]);
    });
    until = from;
  }
}

// What stood above its home may belong below `floor`, and what belongs to the top may find no room there.
void SeenSet::move_up(std::size_t from, std::size_t until, std::size_t floor, Displaced& displaced) {
  for (; from < until; ++from) {
    const std::uint64_t fingerprint = std::exchange(slots_[from], 0);
    if (fingerprint != 0 && !place_above(floor, fingerprint)) displaced.push_back(fingerprint);
  }
}

bool SeenSet::place_above(std::size_t floor, std::uint64_t fingerprint) {
  std::size_t at = home(fingerprint);
  if (at < floor) return false;
  for (; at < slot_count_; ++at) {
    std::atomic_ref<std::uint64_t> slot(slots_[at]);
    std::uint64_t seen = slot.load(std::memory_order_relaxed);
    if (seen == 0 && slot.compare_exchange_strong(seen, fingerprint, std::memory_order_relaxed)) return true;
  }
  return false;
}

std::span<std::uint64_t> SeenSet::sort_out() {
  std::uint64_t* const end = std::remove(slots_.get(), slots_.get() + slot_count_, std::uint64_t{0});
  std::sort(slots_.get(), end);
  return {slots_.get(), end};
}

void SeenSet::save(CheckpointWriter& out) const {
  out.list(std::span<const std::uint64_t>(slots_.get(), slot_count_));
}

void SeenSet::load(CheckpointReader& in) {
  const std::size_t slots = in.count(sizeof(std::uint64_t));
  slots_ = allocate(slots);
  slot_count_ = slots;
  in.get(std::as_writable_bytes(std::span(slots_.get(), slots)));
}

double collision_probability(std::uint64_t states) {
  const double count = static_cast<double>(states);
  return std::min(1.0, count * count / 2 / 0x1.0p64);
}

}  // namespace parley::explore
