// The problem of dissemination, or gossiping (S. M. Hedetniemi, S. T. Hedetniemi, A. L. Liestman, "A survey of
// gossiping and broadcasting in communication networks", Networks 18, 1988): everybody has some chunks, and in the end
// all have all of them. Beside it is measured what an observer learns who takes the first that sends him a chunk for
// its owner.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/core/crypto.hpp"
#include "protocols/core/ids.hpp"
#include "protocols/core/problems/judged.hpp"
#include "protocols/core/property.hpp"

namespace parley::problems {

enum class Taken : std::uint8_t {
  kSealed,  // through a relay: nothing tells whose it is
  kEarly,   // while the process holds few: it is here that owners are found out
  kLate,
};

struct ChunkTaken {
  std::uint32_t place = 0;  // in the list of all chunks
  crypto::Digest digest;    // of what was taken
  ProcessId from;
  Taken taken = Taken::kSealed;
};

struct Dissemination {
  static constexpr std::size_t kIntegrity = 0;
  static constexpr std::size_t kReserve = 1;
  static constexpr std::size_t kSpread = 2;
  static constexpr std::size_t kCompleteness = 3;
  static constexpr std::array kProperties{
      PropertyInfo{"integrity", PropertyKind::kAlways,
                   "a correct process accepts a chunk at most once, and only with its owner's content"},
      PropertyInfo{"reserve", PropertyKind::kAlways,
                   "no chunk is accepted early from a correct owner that holds fewer than `cover` other chunks",
                   "a chunk that is accepted early, and a cover above 0"},
      PropertyInfo{"spread", PropertyKind::kSometimes, "some correct process accepts a chunk"},
      PropertyInfo{"completeness", PropertyKind::kEventually, "every correct process has every chunk"},
  };

  struct Chunk {
    crypto::Digest digest;
    ProcessId owner;
  };

  ProcessSet correct;
  std::vector<Chunk> chunks;  // by place
  std::uint32_t cover = 0;
  std::vector<ProcessSet> holders;  // by place, without the owner
  PerProcess<std::uint32_t> taken;
  std::uint32_t complete = 0;    // processes
  std::uint64_t all = 0;         // chunks taken
  std::uint64_t early = 0;       // of these
  std::uint64_t from_owner = 0;  // of the early ones
  PropertySet violations;

  void observe(ProcessId who, const ChunkTaken& output) {
    if (!is_judged(correct, who)) return;
    const Chunk& chunk = chunks[output.place];
    if (chunk.digest != output.digest || chunk.owner == who || !holders[output.place].insert(who))
      violations.insert(kIntegrity);
    ++all;
    if (++taken[who] == chunks.size() - chunks.size() / taken.size()) ++complete;
    if (output.taken != Taken::kEarly) return;
    ++early;
    if (chunk.owner != output.from) return;
    ++from_owner;
    if (correct.contains(output.from) && taken[output.from] < cover) violations.insert(kReserve);
  }

  PropertySet tested_by(ProcessId, const ChunkTaken& output) const {
    return PropertySet::of(kIntegrity) | PropertySet::of(kCompleteness) |
           PropertySet::of_if(cover > 0 && output.taken == Taken::kEarly, kReserve);
  }
  // A complete run may have no early chunk: sealed ones can end every warm-up.
  static PropertySet untestable() { return PropertySet::of(kReserve); }

  PropertySet broken() const { return violations; }
  PropertySet witnessed() const { return all > 0 ? PropertySet::of(kSpread) : PropertySet{}; }
  PropertySet unfulfilled() const {
    return complete < correct.size() ? PropertySet::of(kCompleteness) : PropertySet{};
  }

  // `attributed`: of the chunks taken early, the share that came from their owner; `early`: their share of all.
  std::array<std::pair<std::string_view, double>, 2> measures() const {
    return {{{"attributed", share(from_owner, early)}, {"early", share(early, all)}}};
  }

 private:
  static double share(std::uint64_t part, std::uint64_t whole) {
    return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
  }
};

}  // namespace parley::problems
