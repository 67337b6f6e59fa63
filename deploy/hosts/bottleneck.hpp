// What limits a loaded store, by how busy its parts were while it was measured.
#pragma once

#include <map>

#include "deploy/hosts/remote_cluster.hpp"
#include "deploy/store/store_batches.hpp"

namespace parley::deploy::hosts {

inline constexpr double kFullShare = 0.85;  // of the time

// The busiest of some kind of part.
struct Busiest {
  double share = 0;  // of the time
  std::string name = {};

  void consider(double other, const std::string& its_name) {
    if (other > share) *this = {other, its_name};
  }
};

struct Utilisation {
  Busiest generator;
  Busiest thread;  // of a server
  Busiest host;    // all its cores
  Busiest disk;
  double bytes_per_second = 0;      // the most that a server sent
  bool has_spare_capacity = false;  // see net/store/load/load_signs.hpp
  bool is_known = true;             // whether any server reported twice
  Busiest link = {};                // only a simulation knows its capacity
  bool has_unlimited_links = false;
  std::optional<BatchLimit> batch = {};
  double answers_per_round = 0;  // in the time of the quickest request
  bool has_sessions = true;
  double outage_seconds = 0;  // see outage_within()
  bool has_faults = false;    // that happened in the run
};

// `kind` is generator, CPU, batch, disk, outage, link or unknown; `evidence` is a phrase.
nlohmann::json name_bottleneck(const Utilisation& used);

// The longest stall of describe_operations(), if it can account for a queue in a measurement of so many seconds; else
// 0.
double outage_within(const nlohmann::json& operations, double seconds);

class UsageLog {
 public:
  UsageLog(const Fleet& fleet, const RemoteCluster& cluster) : fleet_(fleet), cluster_(cluster) {}

  // Keeps the hosts' last reports, unless it has done so a moment ago.
  void sample();
  // Of servers and hosts, in seconds from tick 0.
  Utilisation between(double from, double to) const;

 private:
  struct Sample {
    std::vector<nlohmann::json> servers;
    std::vector<nlohmann::json> hosts = {};
  };

  const Fleet& fleet_;
  const RemoteCluster& cluster_;
  std::map<double, Sample> samples_;
};

}  // namespace parley::deploy::hosts
