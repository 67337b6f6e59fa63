// Assigns the nodes of a local cluster to operating-system processes, by deploy/peers_per_process.
#pragma once

#include <cstdint>
#include <vector>

namespace parley::experiment {
struct Experiment;
}  // namespace parley::experiment

namespace parley::deploy {

// The sizes of consecutive groups of nodes (tcp::Cluster::groups); empty when each node has its own process. A node
// that crashes, pauses, churns or joins late is alone in its group, because these faults act on a whole process.
std::vector<std::uint32_t> process_groups(const experiment::Experiment& experiment);

// Raises the soft limit on open files to the hard one: each node of a group has its own trace and log.
void raise_open_file_limit();

}  // namespace parley::deploy
