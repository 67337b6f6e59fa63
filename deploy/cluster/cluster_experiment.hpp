// A cluster file as an experiment: what `node` runs is what every other verb would. The bound t stands among the
// cluster's parameters.
#pragma once

#include <string>

#include "experiment/experiment.hpp"
#include "net/tcp/cluster.hpp"
#include "support/error.hpp"

namespace parley::deploy {

// Throws InputError.
Experiment experiment_of(const tcp::Cluster& cluster);

// The same for processes that are started by hand, whose empty folder may be a lost one. A protocol learns that through
// its parameter guard_folders, if it has one and the file does not set it.
Experiment guarded_experiment_of(tcp::Cluster cluster);

// Where the cluster file has what the experiment has at `place`.
std::string place_in_cluster(const std::string& place);

// Runs what reads such an experiment: its errors name places of the cluster file.
template <class Run>
auto with_places_of_cluster(const tcp::Cluster& cluster, Run&& run) {
  try {
    return run();
  } catch (const InputError& error) {
    if (error.file() != cluster.file) throw;
    throw InputError(error.file(), place_in_cluster(error.place()), error.expectation());
  }
}

// Throws InputError when the key file `key` is not that of process `id`, which the cluster has, and says whose it is.
void check_key(const tcp::Cluster& cluster, std::uint32_t id, const std::filesystem::path& key);

}  // namespace parley::deploy
