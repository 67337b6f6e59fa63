// A set of 64-bit hashes in one block of memory: runs ask for states that are known every few steps, and mostly far
// from what the processor has at hand. 0 counts as 1.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace parley::faults {

class HashSet {
 public:
  std::size_t size() const { return size_; }

  bool contains(std::uint64_t hash) const { return !places_.empty() && places_[place_of(hash | (hash == 0))] != 0; }

  // Returns whether it was not in the set before.
  bool insert(std::uint64_t hash) {
    if (2 * size_ >= places_.size()) grow();
    std::uint64_t& place = places_[place_of(hash | (hash == 0))];
    if (place != 0) return false;
    place = hash | (hash == 0);
    ++size_;
    return true;
  }

 private:
  // Where it is, or the free place where it belongs. At least half of them are free.
  std::size_t place_of(std::uint64_t hash) const {
    std::size_t at = hash & (places_.size() - 1);
    while (places_[at] != 0 && places_[at] != hash) at = (at + 1) & (places_.size() - 1);
    return at;
  }

  void grow() {
    std::vector<std::uint64_t> before(places_.empty() ? 1024 : 2 * places_.size(), 0);
    before.swap(places_);
    for (const std::uint64_t hash : before)
      if (hash != 0) places_[place_of(hash)] = hash;
  }

  std::vector<std::uint64_t> places_;  // a power of two
  std::size_t size_ = 0;
};

}  // namespace parley::faults
