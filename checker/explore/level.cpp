#include "checker/explore/level.hpp"

#include <span>

#include "checker/explore/fingerprint.hpp"

namespace parley::explore {

namespace {

constexpr std::size_t kBatch = 16;   // states expanded before their successors are looked up
constexpr std::size_t kChunk = 512;  // states a worker takes at a time
constexpr std::size_t kRoom = 1024;  // places of the seen-set that a worker asks for at a time, at least

}  // namespace

void Segment::save(CheckpointWriter& out) const {
  out.value(first);
  out.list(std::span<const std::uint32_t>(parents));
  out.list(std::span<const std::uint16_t>(ordinals));
  out.value(std::uint64_t{far_ordinals.size()});
  for (const auto& [at, ordinal] : far_ordinals) {
    out.value(at);
    out.value(ordinal);
  }
  out.value(std::uint64_t{states.size()});
  states.visit([&out](std::span<const std::uint32_t> words) { out.put(std::as_bytes(words)); });
}

Segment Segment::load(CheckpointReader& in, BlockPool& pool) {
  Segment segment{StateBlocks(pool)};
  segment.first = in.value<std::uint64_t>();
  segment.parents = in.list<std::uint32_t>();
  segment.ordinals = in.list<std::uint16_t>();
  for (std::size_t left = in.count(2 * sizeof(std::uint32_t)); left > 0; --left) {
    const auto at = in.value<std::uint32_t>();
    segment.far_ordinals.emplace_back(at, in.value<std::uint32_t>());
  }
  std::vector<std::uint32_t> state(pool.width());
  for (std::size_t left = in.count(pool.width() * sizeof(std::uint32_t)); left > 0; --left) {
    in.get(std::as_writable_bytes(std::span(state)));
    segment.states.append(state.data());
  }
  return segment;
}

bool Worker::work(std::size_t chunks, bool may_learn) {
  if (!flush()) return false;
  for (; chunks > 0; --chunks) {
    const std::size_t from = shared_.next.fetch_add(kChunk, std::memory_order_relaxed);
    const std::size_t until = std::min(from + kChunk, shared_.to_expand());
    if (from >= until) return false;
    for (std::size_t at = from; at < until; ++at) {
      expand(shared_.position(at), may_learn);
      if ((at - from) % kBatch != kBatch - 1 && at + 1 != until) continue;
      const bool flushed = flush();
      if (!flushed || shared_.halted.load(std::memory_order_relaxed) || shared_.watch.interrupted()) {
        for (std::size_t rest = at + 1; rest < until; ++rest) put_off_.push_back(shared_.position(rest));
        return false;
      }
    }
  }
  return true;
}

void Worker::expand_some(std::vector<std::size_t>& positions) {
  for (std::size_t left = std::min(kBatch, positions.size()); left > 0; --left) {
    drawn_ = drawn_ * 6364136223846793005 + 1442695040888963407;  // D. Knuth's linear congruential generator
    std::swap(positions[(drawn_ >> 32) % positions.size()], positions.back());
    expand(positions.back(), true);
    positions.pop_back();
  }
}

void Worker::expand(std::size_t index, bool may_learn) {
  const std::uint32_t* state = shared_.level[index];
  const std::size_t before = successors_.size();
  Ending ending = Ending::kNone;
  if (may_learn ? expand_and_learn(state, ending) : shared_.system.try_expand(state, successors_, ending))
    return settle(index, state, ending, before);
  successors_.truncate(before);
  put_off_.push_back(index);
}

// False when the search is to end before the state is expanded.
bool Worker::expand_and_learn(const std::uint32_t* state, Ending& ending) try {
  const std::uint64_t before = shared_.system.revision();
  ending = shared_.system.expand(state, successors_);
  if (shared_.journal && shared_.system.revision() != before) shared_.journal->append(state);
  return true;
} catch (const Interrupted&) {
  return false;
}

void Worker::settle(std::size_t index, const std::uint32_t* state, Ending ending, std::size_t before) {
  for (std::size_t at = before; at < successors_.size(); ++at) {
    prints_.push_back(fingerprint(successors_[at], key_width_));
    shared_.seen.prefetch(prints_.back());
  }
  expanded_.push_back({static_cast<std::uint32_t>(shared_.level.first() + index), successors_.size()});
  if (ending == Ending::kCut) add(cuts, 1);
  if (ending != Ending::kEnd) return;
  add(ends, 1);
  find(on_end, shared_.judge.on_end(state), index);
}

bool Worker::flush() {
  const std::size_t count = successors_.size();
  if (count == 0) {
    expanded_.clear();
    return true;
  }
  if (!take_room(count)) return false;
  const std::size_t kept_before = found_.parents.size();
  std::size_t at = 0;
  for (const Expanded& expanded : expanded_) {
    const std::size_t first = at;
    for (; at < expanded.end; ++at)
      if (shared_.seen.insert(prints_[at])) keep(successors_[at], expanded.parent, at - first);
  }
  const std::size_t kept = found_.parents.size() - kept_before;
  room_ -= kept;
  add(states, kept);
  add(transitions, count);
  bytes.store(found_.bytes(), std::memory_order_relaxed);
  successors_.clear();
  expanded_.clear();
  prints_.clear();
  return true;
}

bool Worker::take_room(std::size_t count) {
  if (count <= room_) return true;
  const std::size_t more = std::max(count, kRoom) - room_;
  if (!shared_.seen.has_room(shared_.taken.fetch_add(more, std::memory_order_relaxed), more)) {
    shared_.taken.fetch_sub(more, std::memory_order_relaxed);
    shared_.full.store(true, std::memory_order_relaxed);
    return false;
  }
  room_ += more;
  return true;
}

std::size_t Worker::wanted_room() const {
  return std::max(successors_.size(), kRoom);
}

void Worker::keep(const std::uint32_t* state, std::uint32_t parent, std::size_t ordinal) {
  const std::size_t position = found_.parents.size();
  found_.states.append(state);
  found_.parents.push_back(parent);
  found_.ordinals.push_back(static_cast<std::uint16_t>(std::min<std::size_t>(ordinal, Segment::kFar)));
  if (ordinal >= Segment::kFar)
    found_.far_ordinals.emplace_back(static_cast<std::uint32_t>(position), static_cast<std::uint32_t>(ordinal));
  find(on_new, shared_.judge.on_new(state), position);
}

void Worker::find(std::vector<Finding>& findings, PropertySet properties, std::size_t at) {
  properties.bits &= ~reported_.bits;
  if (properties.empty()) return;
  reported_.bits |= properties.bits;
  findings.push_back({properties, at});
  if (shared_.judge.ends_search(properties)) shared_.halted.store(true, std::memory_order_relaxed);
}

void Worker::begin(const StateList& initial) {
  for (std::size_t at = 0; at < initial.size(); ++at) {
    successors_.append(initial[at]);
    prints_.push_back(fingerprint(initial[at], key_width_));
  }
  expanded_.push_back({kNoParent, initial.size()});
}

// The lists keep their memory for the next level; what is kept for good takes no more than it needs.
Segment Worker::take() {
  Segment segment(std::move(found_.states));
  segment.parents = found_.parents;
  segment.ordinals = found_.ordinals;
  segment.far_ordinals = found_.far_ordinals;
  found_.parents.clear();
  found_.ordinals.clear();
  found_.far_ordinals.clear();
  return segment;
}

}  // namespace parley::explore
