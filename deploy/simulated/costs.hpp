// What the work of a node takes, in microseconds (docs/prediction.md).
#pragma once

#include <cstdint>
#include <filesystem>

#include <nlohmann/json.hpp>

namespace parley::deploy::hosts {

// A node verifies the signatures of one turn together.
struct BatchCost {
  double first = 0;
  double further = 0;

  double of(std::size_t count) const { return count == 0 ? 0 : first + further * static_cast<double>(count - 1); }
};

struct Costs {
  double sign = 0;
  BatchCost verify_server = {};  // their keys have tables
  BatchCost verify_client = {};
  double packet = 0;        // CPU time to write to a connection, or to read from one
  double sync_cpu = 0;      // CPU time of a sync
  BatchCost sync = {};      // the wait for the disk, by the number of syncs under way on it
  double step = 0;          // CPU time of each event, and of each message, record and output that it causes
  double wake = 0;          // CPU time to resume a thread that slept
  double cold = 0;          // what a long sleep adds to that
  double flight = 0;        // of a packet
  std::uint32_t cores = 0;  // that all nodes share, with one disk; 0: each has its own of both
};

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BatchCost, first, further)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Costs, sign, verify_server, verify_client, packet, sync_cpu, sync, step, wake, cold,
                                   flight, cores)

// Times signatures, packets and syncs on this host, with files in `folder`. Throws if the system refuses either.
Costs measure_costs(const std::filesystem::path& folder);

}  // namespace parley::deploy::hosts
