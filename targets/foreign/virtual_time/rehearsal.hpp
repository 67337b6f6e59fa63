// Runs a part of a recorded run again. A delivery finds its message by the step that sent it, so it survives a shift
// of message ids and log indexes. Events keep their times: a traced node makes up for wake-ups that are left out.
#pragma once

#include "checker/campaign/search/route.hpp"

namespace parley::foreign {

struct Cue {
  faults::Item item;
  std::size_t id = 0;      // its place in the recorded run
  std::size_t source = 0;  // of a delivery: the id of the step that sent the message
};
using Cues = std::vector<Cue>;

// Of an event at a traced node: whether it is a message that waits for the next one.
bool is_held(const faults::Item& item);

class Rehearsal {
 public:
  // `run` must be reset, and have a log.
  explicit Rehearsal(faults::campaign::Execution& run) : run_(run) {}

  // Leaves out what cannot happen.
  void play(const Cues& cues);
  // What has happened, also if the last handler has failed.
  Cues played() const;
  // The messages that nodes have had from clients, but for those that are still held for a batch.
  std::vector<faults::campaign::Packet> handled_requests() const;
  // For a healthy phase: what has not arrived is in flight again, unless the fault model can lose it.
  void release_the_rest();

 private:
  struct Sent {
    faults::campaign::Packet packet;
    std::size_t source = 0;
    std::size_t delivery = 0;  // its place among the played cues
  };

  void fire(const Cue& cue);
  void deliver(const Cue& cue);

  faults::campaign::Execution& run_;
  std::vector<Sent> sent_;  // what has arrived is a duplicate
  Cues played_;
};

}  // namespace parley::foreign
