// The points that `up` or `load` is to run, each checked before any host is contacted.
#pragma once

#include <vector>

#include "deploy/hosts/job.hpp"

namespace parley::deploy::hosts {

struct Points {
  std::vector<SweepPoint> all;
  bool is_quantas = false;
  std::vector<SweepPoint> plain = {};  // the same, before they became stores
};

// For `load`, the experiments are those of stores, or take offered requests. Throws InputError.
Points read_points(const Command& command, const HostsCommand& given);

// Inserts a copy of point `at` behind it, with another offered load.
void insert_rate(const Command& command, Points& points, std::size_t at, double rate);

// How often each point runs.
std::uint64_t runs_of(const Command& command, const Points& points, const SweepPoint& point);

// Run `index` of a point, without its folder.
Job make_job(const Command& command, const Points& points, const SweepPoint& point, std::uint64_t index);

// What tells a point's curve from others: all that is swept but the offered load, and n if `without_n`.
std::string series_of(const SweepPoint& point, bool without_n = false);

}  // namespace parley::deploy::hosts
