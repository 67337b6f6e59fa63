// What the nodes of one run left in a folder: their traces.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "deploy/cluster/final_kills.hpp"
#include "experiment/experiment.hpp"
#include "net/tcp/trace_file.hpp"

namespace parley::deploy {

struct RunFolder {
  std::filesystem::path path;
  std::uint32_t processes = 0;

  std::filesystem::path trace_path(std::uint32_t id) const;
  // Their complete lines, for the processes that have written any.
  std::vector<world::Trace> traces(const Experiment& experiment) const;
  // A killed node cannot note its own end, so its plan goes from `merged` into the header of each trace.
  void record_faults(const world::Trace& merged) const;
  std::uint64_t trace_bytes() const;
};

// As far as they fit together: nodes that still run, or whose traces are full, may lack what others have.
tcp::MergedTrace merge_run(const std::vector<world::Trace>& traces, const Experiment& experiment, std::uint64_t seed,
                           const FinalKills& kills = {});

}  // namespace parley::deploy
