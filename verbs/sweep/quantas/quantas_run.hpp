// How a QUANTAS experiment is run: its stop conditions and its `concrete` and `logging` settings.
#pragma once

#include <cstdint>
#include <optional>

#include "experiment/run_length.hpp"
#include "verbs/sweep/quantas/quantas_values.hpp"

namespace parley::verbs::quantas {

// A test ends at the first of its limits; 0 stands for none.
struct RunSettings {
  std::uint64_t rounds = 0;
  std::uint64_t lookups = 0;  // per peer
  std::uint64_t milliseconds = 0;
  std::uint64_t peers_per_process = 0;  // 0: not given
  std::string log_level;                // as `node --log-level` takes it; empty: not given
};

// Settings of the experiment override those at the document's root. Only overlays count lookups. Throws InputError,
// also when nothing would end a test.
RunSettings read_run_settings(const Place& root, const Place& experiment, bool counts_lookups, bool concrete,
                              Notes& notes);

// The limit on rounds, given or derived from the other limits. `slowest` is the longest delay.
std::uint64_t round_limit(const RunSettings& settings, std::uint64_t slowest);

// Adds `deploy` to a converted experiment and returns when each of its runs over sockets ends.
experiment::RunLength plan_deployment(const RunSettings& settings, nlohmann::json& document);

}  // namespace parley::verbs::quantas
