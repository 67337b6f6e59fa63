// Tests the fingerprints of kept nodes. An engine continues only one of the histories that share a fingerprint, so it
// never sees how the others differ. If fingerprints are complete, the known steps form a Mealy machine that the program
// implements. Random walks through that machine test this, as in conformance testing.
//
// Some histories of each process are also repeated alone in a fresh program, where no other node has set a global.
#pragma once

#include <map>
#include <mutex>

#include "modules/hosted/replayer.hpp"

namespace parley::hosted {

inline constexpr std::size_t kStepsPerWalk = 32;

class Merges {
 public:
  // Any thread may call this, after a step that has not failed.
  void add(const KeptCall& kept, Rechecks rechecks);
  // Forgets what was added. Throws Refusal.
  void check(const Program& program, Rechecks rechecks);
  bool are_trusted() const { return are_trusted_; }

 private:
  struct Sample {
    std::shared_ptr<History> longest;
    std::vector<std::shared_ptr<History>> first;
  };

  void take_walks(Replayer replayer, Rechecks rechecks);

  std::mutex mutex_;
  std::map<std::uint32_t, Sample> samples_;  // by process
  std::vector<std::shared_ptr<History>> histories_;
  std::atomic<bool> are_trusted_ = false;
};

}  // namespace parley::hosted
