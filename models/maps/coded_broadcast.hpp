// A reliable broadcast of coded payloads as instances of its model, for protocols whose process forgets what it counted
// as soon as it has delivered and was ready: what avid.hpp and das_xiang_ren.hpp here have in common.
//
//   model                          implementation (the instance of a sender and a number, root or hash v)
//   echoed                         the process is among those whose echo of v it has counted
//   readied                        the process is among those whose ready for v it has counted
//   delivered                      the instance is delivered, and v has the most readies
//   v1 (the sender's will come)    the process echoes v at some step of the run
//   nr_echo, nr_ready, as evidence how many have told it v, and are ready for v
//
// Of the step that ends with nothing counted, the evidence is what was counted before it, one message, and what the
// process itself said in it: each counter may thus be one too high. Who echoes after that echoes what it delivered, as
// far as a run shows: with a lying sender it may have been something else.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "models/maps/projection.hpp"
#include "protocols/broadcast/payload.hpp"
#include "protocols/broadcast/streams.hpp"

namespace parley {

// What a process has counted for one root or hash.
struct CodedTally {
  broadcast::Digest of;
  std::int64_t echoes = 0;
  std::int64_t readies = 0;
  bool echoed = false;   // the process itself
  bool readied = false;  // the process itself
};

// How a process stands towards one payload of one sender after one step. Settled: all three, and no tallies.
struct CodedSight {
  std::size_t step = 0;
  std::uint32_t process = 0;
  bool echoed = false;
  bool readied = false;
  bool delivered = false;
  std::vector<CodedTally> tallies;
};
struct CodedPayload {
  std::vector<CodedSight> sights;
  ProcessSet settled;  // where nothing more will be seen of it
};
using CodedSights = std::map<std::pair<ProcessId, std::uint64_t>, CodedPayload>;  // by sender and number

// Adds what `streams` says after a step; tally_of(candidate, self) tells one candidate of an instance.
template <class Instance, class TallyOf>
void look_at_streams(CodedSights& payloads, std::size_t step, ProcessId self,
                     const broadcast::Streams<Instance>& streams, TallyOf&& tally_of) {
  for (const auto& [sender, stream] : streams.of) {
    const auto settle = [&, sender = sender](std::uint64_t sequence) {
      CodedPayload& payload = payloads[{sender, sequence}];
      if (payload.settled.insert(self)) payload.sights.push_back({step, self.value, true, true, true, {}});
    };
    for (const auto& [sequence, at] : stream.open) {
      CodedSight sight{step, self.value, at.echoed, at.readied, at.delivered, {}};
      for (const auto& candidate : at.candidates) sight.tallies.push_back(tally_of(candidate, self));
      payloads[{sender, sequence}].sights.push_back(std::move(sight));
    }
    for (std::uint64_t sequence = 1; sequence <= stream.settled_to; ++sequence) settle(sequence);
    for (const std::uint64_t sequence : stream.settled) settle(sequence);
  }
}

// One projection for each root or hash that a correct process echoed or was ready for.
std::vector<Projection> project_coded(std::uint32_t n, std::uint32_t t, const ProcessSet& correct,
                                      const CodedSights& payloads);

}  // namespace parley
