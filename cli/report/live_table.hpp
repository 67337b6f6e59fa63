// How a cluster stands, a line a process, drawn over itself on a terminal while the cluster runs.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

namespace parley::cli {

class LiveTable {
 public:
  LiveTable() = default;
  ~LiveTable();  // takes the table away
  LiveTable(const LiveTable&) = delete;
  LiveTable& operator=(const LiveTable&) = delete;

  // Draws on standard error, twice a second at most. `statuses`: of each process (LocalCluster::statuses); `seconds`:
  // since the cluster began.
  void show(const std::vector<nlohmann::json>& statuses, double seconds, std::uint32_t kills);

 private:
  void clear();

  std::vector<nlohmann::json> before_;
  double drawn_at_ = -1;
  std::size_t lines_ = 0;
};

// The lines. Rates are those since `before`, which was `elapsed` seconds ago. At most `most` processes have a line.
std::vector<std::string> table_lines(const std::vector<nlohmann::json>& before,
                                     const std::vector<nlohmann::json>& statuses, double elapsed, std::size_t most);

}  // namespace parley::cli
