// How far a process has come in the rounds of a protocol for sums, and how it learns of what it missed. Part of a
// state, and all that a crash leaves of it.
//
// A round that was entered before a crash is not entered again: that would be a second input under new keys.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "protocols/aggregation/secure_sum.hpp"
#include "protocols/aggregation/workload.hpp"
#include "protocols/core/context.hpp"
#include "protocols/core/ids.hpp"

namespace parley::aggregation {

struct Entered {
  std::uint64_t round = 0;
};
// Of nobody, and with an empty sum, where a round was lost: another one follows.
struct Outcome {
  std::uint64_t round = 0;  // the first is 1
  ProcessSet members;
  crypto::Elements sum;
};
// The sums of all earlier rounds are dropped; their members stay. Only for a process that answers no Rejoin.
struct KeptFrom {
  std::uint64_t round = 0;
};
// By who was away: it has the outcomes of so many rounds.
struct Rejoin {
  std::uint64_t learned = 0;
};
// What follows those, in order: told one by one they would overtake each other, and each that does makes the user
// rejoin again.
struct Missed {
  std::vector<Outcome> outcomes;
  bool more = false;  // and it should ask again
};

// Invariant: outcomes are those of rounds 1, 2, ...
struct Progress {
  std::uint64_t entered = 0;  // the last round
  std::vector<Outcome> outcomes;
  std::uint64_t sums = 0;  // among them

  std::uint64_t next_round() const { return outcomes.size() + 1; }
  LastSum last() const;
};

void apply(Progress& progress, const Entered& entered);
void apply(Progress& progress, const Outcome& outcome);
void apply(Progress& progress, const KeptFrom& kept);
using Record = std::variant<Entered, Outcome, KeptFrom>;
inline void apply(Progress& progress, const Record& record) {
  std::visit([&](const auto& what) { apply(progress, what); }, record);
}

// None if nothing is missed.
std::optional<Missed> missed_since(const Progress& progress, const Rejoin& rejoin);

// Whether it may be one: a lost round, or a sum of canonical elements.
bool is_outcome(const Outcome& outcome, std::uint32_t length);

// Remembers it, over crashes too.
template <class P, class What>
void keep(Progress& progress, const What& what, Context<P>& context) {
  apply(progress, what);
  context.persist(what);
}

// A crash may have come between keeping the last outcome and telling of it.
template <class P>
void repeat_last_sum(const Progress& progress, Context<P>& context) {
  if (progress.outcomes.empty() || progress.outcomes.back().members.empty()) return;
  const Outcome& last = progress.outcomes.back();
  context.emit(SumLearned{last.round, last.members, last.sum});
}

}  // namespace parley::aggregation
