// Breadth-first search whose states lie on a disk: what a search in memory goes on as when memory ends. Duplicates are
// found late (U. Stern, D. Dill, "Using magnetic disk instead of main memory in the Murphi verifier", CAV 1998; R.
// Korf, "Delayed duplicate detection", IJCAI 2003): successors are collected in a file, their fingerprints in memory,
// and when memory or the level ends, one pass over the sorted fingerprints of all states on the disk says which were
// new.
//
// The folder holds, beside what its checkpoint names, nothing that matters: killed at any time, the search goes on from
// the last checkpoint.
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "checker/explore/findings.hpp"
#include "checker/explore/seen_set.hpp"

namespace parley::explore {

// Where a state was first reached from: a number of a state, and the step that it took.
struct WayBack {
  std::uint32_t parent;
  std::uint32_t ordinal;
};

// A search between two states of a level, but for its states.
struct DiskStanding {
  std::uint32_t depth = 0;        // of the level that is being expanded
  std::uint64_t numbered = 0;     // states, in the order in which they were found
  std::uint64_t level = 0;        // states of the level
  std::uint64_t next = 0;         // of the next one, found so far
  std::uint64_t transitions = 0;  // before the level, as the others
  std::uint64_t ends = 0;
  std::uint64_t cuts = 0;
  double seconds = 0;
  std::uint32_t runs = 0;  // files of fingerprints, ever begun
};

class DiskFolder {
 public:
  explicit DiskFolder(const CheckpointPlan& plan) : plan_(plan), folder_(plan.file.parent_path()) {}

  std::filesystem::path level(std::uint32_t depth) const { return folder_ / ("level-" + std::to_string(depth)); }
  std::filesystem::path run(std::uint32_t number) const { return folder_ / ("seen-" + std::to_string(number)); }
  std::filesystem::path way() const { return folder_ / "way"; }
  bool has_search() const { return std::filesystem::exists(plan_.file); }

  struct Contents {
    DiskStanding standing;
    std::vector<std::uint32_t> runs;
    std::vector<std::uint32_t> journal;  // states that taught the system something
    std::vector<Path> paths;             // by property; empty: none
  };
  // Throws DiskFailure. Afterwards only what `contents` names is needed.
  void save(const Contents& contents) const;
  Contents load() const;

 private:
  const CheckpointPlan& plan_;
  std::filesystem::path folder_;
};

// Goes on with the search that stands in the folder of limits.spill. `fresh`: the system has not seen any of it.
// REQUIRES: the folder has a search.
SearchResult disk_search(System& system, const Limits& limits, PropertySet stop_at, bool fresh,
                         const Rival& rival = {});

}  // namespace parley::explore
