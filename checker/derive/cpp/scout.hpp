// A short search of a symbolic build before its proof, to learn how it treats the integers in messages. It goes breadth
// first through the states of a process and of the monitor, with every path that its own condition allows. Several
// machines, which differ in their integers, can take those steps side by side.
#pragma once

#include "checker/derive/cpp/machine.hpp"

namespace parley::derive::cpp {

using Integers = std::set<std::int64_t>;

// Integers that fit the same fields, and of which none is listed. All have one sign.
struct Gap {
  // A prime changes every small remainder, and a loop up to it is short.
  static constexpr std::uint64_t kStride = 101;

  std::int64_t low = 0;
  std::int64_t high = 0;

  bool contains(std::int64_t integer) const { return low <= integer && integer <= high; }
  std::uint64_t span() const { return static_cast<std::uint64_t>(high) - static_cast<std::uint64_t>(low); }
  // Outwards from 0. REQUIRES: offset <= span().
  std::int64_t at(std::uint64_t offset) const {
    return static_cast<std::int64_t>(low < 0 ? static_cast<std::uint64_t>(high) - offset
                                             : static_cast<std::uint64_t>(low) + offset);
  }
  // What is left without the first `count` of those. REQUIRES: count <= span().
  Gap after(std::uint64_t count) const { return low < 0 ? Gap{low, at(count)} : Gap{at(count), high}; }
  std::uint64_t members_in(const Integers& integers) const {
    return static_cast<std::uint64_t>(std::distance(integers.lower_bound(low), integers.upper_bound(high)));
  }
  friend auto operator<=>(const Gap&, const Gap&) = default;
};

// Whether two machines have done the same, by the numbers that each has given to its things.
bool are_alike(const Path& one, const Path& other);

class Scout {
 public:
  virtual ~Scout() = default;

  void run();
  // Whether it has seen every state, unless it was over before.
  bool is_whole() const { return is_whole_; }
  std::size_t paths_seen() const { return paths_seen_; }

 protected:
  using State = std::tuple<Who, Item, Record>;

  virtual bool is_over() const = 0;
  // Before each pass, in which the controls are numbered anew.
  virtual void forget_states() {}
  // Those of the first machine.
  virtual std::vector<Path> paths_from(const State& state, const std::vector<Input>& inputs) = 0;
  std::vector<Path> paths_of(Machine& machine, const State& state, const std::vector<Input>& inputs);

  std::deque<Machine> machines_;
  bool is_promising_ = false;  // set by paths_from: the states after those paths are searched first

 private:
  void expand(const State& state, const std::vector<Input>& inputs);
  void reach(const State& state);
  void note_own_inputs(const Path& path);
  State take_next();
  void search_process(const Vocabulary& words);
  void search_monitor(const Vocabulary& words);

  Arithmetic arithmetic_;
  std::set<State> seen_;
  std::deque<State> open_;
  std::vector<Input> own_inputs_;  // the timers and the messages to itself that some step has caused
  std::size_t paths_ = 0;          // of the process, or of the monitor
  std::size_t paths_seen_ = 0;
  bool is_whole_ = true;
};

}  // namespace parley::derive::cpp
