// Parts of the breadth-first search: the states of one depth, and the workers that expand them.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "checker/explore/findings.hpp"
#include "checker/explore/keyed_system.hpp"
#include "checker/explore/seen_set.hpp"
#include "checker/explore/state_blocks.hpp"
#include "checker/explore/system.hpp"

namespace parley::explore {

inline constexpr std::uint32_t kNoParent = 0xffffffff;  // the parent of an initial state

// New states that one worker found while a level was expanded, with the way back to their parents. States are numbered
// in the order of the segments; `first` is the number of the segment's first. The way back is kept for good.
struct Segment {
  explicit Segment(StateBlocks found) : states(std::move(found)) {}

  StateBlocks states;  // released once their successors are known
  std::uint64_t first = 0;
  std::vector<std::uint32_t> parents;
  std::vector<std::uint16_t> ordinals;                                // kFar: see far_ordinals
  std::vector<std::pair<std::uint32_t, std::uint32_t>> far_ordinals;  // by position in the segment, ascending

  static constexpr std::uint16_t kFar = 0xffff;

  std::uint32_t ordinal(std::size_t at) const {
    if (ordinals[at] != kFar) return ordinals[at];
    return std::lower_bound(far_ordinals.begin(), far_ordinals.end(),
                            std::pair{static_cast<std::uint32_t>(at), std::uint32_t{0}})
        ->second;
  }
  void save(CheckpointWriter& out) const;
  static Segment load(CheckpointReader& in, BlockPool& pool);

  // Of the way back alone; the pool knows of the states.
  std::size_t bytes() const {
    return parents.capacity() * sizeof(std::uint32_t) + ordinals.capacity() * sizeof(std::uint16_t);
  }
};

// The level being expanded: its states are those of `segments`, one after the other.
struct Level {
  std::vector<Segment*> segments;
  std::vector<std::size_t> ends;  // running totals of segment sizes

  std::size_t size() const { return ends.empty() ? 0 : ends.back(); }
  std::uint64_t first() const { return segments.front()->first; }
  void add(Segment& segment) {
    segments.push_back(&segment);
    ends.push_back(size() + segment.states.size());
  }
  const std::uint32_t* operator[](std::size_t index) const {
    std::size_t at = 0;
    while (index >= ends[at]) ++at;
    return segments[at]->states[index - (at == 0 ? 0 : ends[at - 1])];
  }
};

inline constexpr std::size_t kLine = 128;  // two cache lines: processors fetch pairs of them

// What the workers of one search share. What they write lies apart from what they only read.
struct Shared {
  System& system;
  Judge judge;
  Watch watch;
  SeenSet seen;
  BlockPool pool;
  Level level;
  std::vector<std::size_t> some;           // positions in the level, when only these are to be expanded
  std::optional<StateList> journal;        // of the states that taught the system something; kept for checkpoints
  std::atomic<bool> full{false};           // the seen-set must grow before the level can go on
  std::atomic<bool> halted{false};         // a violation, a limit or an interrupt: stop at the next batch
  std::atomic<bool> out_of_memory{false};  // in a helping thread
  alignas(kLine) std::atomic<std::size_t> next{0};     // the first state of the level that nobody has taken
  alignas(kLine) std::atomic<std::uint64_t> taken{0};  // places of the seen-set: in use, or promised to a worker

  Shared(System& of, const Limits& limits, PropertySet stop_at, const Rival& rival = {})
      : system(of), judge(of, stop_at), watch(limits, rival), pool(of.width()) {
    if (limits.checkpoint || limits.spill) journal.emplace(of.width());
  }

  std::size_t to_expand() const { return some.empty() ? level.size() : some.size(); }
  std::size_t position(std::size_t at) const { return some.empty() ? at : some[at]; }
};

// A number that one thread changes and others may read.
using Count = std::atomic<std::uint64_t>;
inline void add(Count& count, std::uint64_t more) {
  count.store(count.load(std::memory_order_relaxed) + more, std::memory_order_relaxed);
}

// Expands states in batches: the memory that a batch of successors will be looked up in is asked for before the first
// is needed.
class Worker {
 public:
  struct Finding {
    PropertySet properties;
    std::size_t at;  // on_new: position in the segment being filled; on_end: in the level
  };

  explicit Worker(Shared& shared)
      : shared_(shared), successors_(shared.pool.width()), found_(StateBlocks(shared.pool)) {}

  // Expands at most `chunks` chunks of the level. False when nothing is left that may be done now: the level is
  // finished, the seen-set is full, or the search is halted. With `may_learn` the system may add to its tables;
  // without, states that need it are put off.
  bool work(std::size_t chunks, bool may_learn);

  // Takes a batch of positions out, from all over the list, and expands the states there.
  void expand_some(std::vector<std::size_t>& positions);
  // Positions of states that need new entries in the system's tables, or came when the seen-set was full.
  std::vector<std::size_t> take_put_off() { return std::exchange(put_off_, {}); }

  // Looks the pending successors up and keeps the new ones. False when the seen-set has no room: nothing was done.
  bool flush();

  // Takes `initial` for the pending successors.
  void begin(const StateList& initial);

  // Places in the seen-set to make before the next flush().
  std::size_t wanted_room() const;
  // The places that it was promised and has not used.
  std::size_t give_room_back() { return std::exchange(room_, 0); }

  Segment take();

  alignas(kLine) std::vector<Finding> on_new;  // workers share no cache line
  std::vector<Finding> on_end;
  Count states{0};
  Count transitions{0};
  Count ends{0};
  Count cuts{0};
  Count bytes{0};  // of what it has found, but for the states

 private:
  struct Expanded {
    std::uint32_t parent;
    std::size_t end;  // of its successors
  };

  void expand(std::size_t index, bool may_learn);
  bool expand_and_learn(const std::uint32_t* state, Ending& ending);
  void settle(std::size_t index, const std::uint32_t* state, Ending ending, std::size_t before);
  void keep(const std::uint32_t* state, std::uint32_t parent, std::size_t ordinal);
  void find(std::vector<Finding>& findings, PropertySet properties, std::size_t at);
  // Promises are for many places, since all workers write the counter behind them.
  bool take_room(std::size_t count);

  Shared& shared_;
  std::size_t key_width_ = key_width_of(shared_.system);
  StateList successors_;
  std::vector<Expanded> expanded_;
  std::vector<std::uint64_t> prints_;
  std::vector<std::size_t> put_off_;
  Segment found_;
  PropertySet reported_;
  std::size_t room_ = 0;     // promised places in the seen-set
  std::uint64_t drawn_ = 1;  // of expand_some()
};

}  // namespace parley::explore
