// Checks a protocol's invariants during a search; invariant_set.hpp says which. Those of one process are effects of its
// steps (collapse_invariants.cpp), and signature_history.hpp keeps what it has signed. This header checks those that
// read several processes (each_pair, all_processes) on the local values of a state. Many states share these values, so
// combinations that passed are cached.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <vector>

#include "checker/explore/machine.hpp"

namespace parley::explore {

// A direct-mapped cache of tags, which must not be 0. `hash` chooses the place. Safe from any thread.
class PassedCache {
 public:
  bool contains(std::uint64_t hash, std::uint64_t tag) const {
    return tags_[place_of(hash)].load(std::memory_order_relaxed) == tag;
  }
  void insert(std::uint64_t hash, std::uint64_t tag) { tags_[place_of(hash)].store(tag, std::memory_order_relaxed); }

 private:
  static constexpr int kBits = 16;

  static std::size_t place_of(std::uint64_t hash) { return hash & ((std::size_t{1} << kBits) - 1); }

  std::vector<std::atomic<std::uint64_t>> tags_ = std::vector<std::atomic<std::uint64_t>>(std::size_t{1} << kBits);
};

// Safe from several threads as long as the machine does not learn.
class JointInvariants {
 public:
  struct Placed {
    std::uint32_t slot;
    std::uint32_t local;
  };
  using Rename = std::function<Placed(std::uint32_t renaming, Placed)>;

  // Under symmetry a state stands for all its renamings, so each is checked. Renaming 0 is the identity.
  explicit JointInvariants(const Machine& machine, std::size_t renamings = 1, Rename rename = {});

  // `locals` is by slot.
  PropertySet violated(const std::uint32_t* locals) const;
  // Of the all_processes invariants, without renaming.
  PropertySet violated_by_all(const std::uint32_t* locals) const { return check_all(locals, 0); }

 private:
  Placed renamed(std::uint32_t renaming, Placed placed) const {
    return renaming == 0 ? placed : rename_(renaming, placed);
  }
  const void* state_of(Placed placed) const { return machine_.view(placed.slot, placed.local).state; }
  PropertySet check_pairs(const std::uint32_t* locals) const;
  PropertySet check_pair(Placed one, Placed other) const;
  PropertySet check_all(const std::uint32_t* locals, std::uint32_t renaming) const;

  const Machine& machine_;
  const InvariantSet& invariants_;
  std::uint32_t slots_;
  std::size_t renamings_;
  Rename rename_;
  mutable PassedCache pairs_;
  mutable PassedCache tuples_;
};

}  // namespace parley::explore
