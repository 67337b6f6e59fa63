// Processes of one program on one or several machines that share the work (`mpirun -n K parley ...`, MPI): all compute,
// rank 0 speaks and stores.
#pragma once

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "checker/explore/peers.hpp"
#include "support/error.hpp"

namespace parley::experiment {

// All calls but rank(), size(), here() and cores() are collective: every rank makes the same ones in the same order,
// from one thread.
class Ranks : public explore::Peers {
 public:
  // How many of them run on this machine.
  virtual unsigned here() const = 0;
  // This one's share of the cores that those may use together. A launcher may have bound each to its own.
  virtual unsigned cores() const = 0;

  // What each rank gave, by rank.
  std::vector<std::string> gather(const std::string& own) { return exchange(std::vector<std::string>(size(), own)); }

  // Whether it is true of any rank.
  bool any(bool own) {
    for (const std::string& answer : gather(own ? "y" : "n"))
      if (answer == "y") return true;
    return false;
  }
};

// The ranks that this program was started as, for its life; null when it was started alone. Throws EnvironmentError
// when it was started as several and was built without MPI.
Ranks* ranks();

// Whether this rank is the one that speaks, as the launcher says: also where they cannot join. True of one alone.
bool is_first_rank();

// What `step` returns. Where it throws on one rank, all throw what was wrong there: they would wait for that one.
template <class Step>
auto on_all_ranks(Step step) {
  if (ranks() == nullptr) return step();
  std::optional<decltype(step())> done;
  std::string wrong;
  try {
    done = step();
  } catch (const std::runtime_error& error) {
    wrong = error.what();
  }
  for (const std::string& told : ranks()->gather(wrong))
    if (!told.empty()) throw EnvironmentError(told);
  return *std::move(done);
}

}  // namespace parley::experiment
