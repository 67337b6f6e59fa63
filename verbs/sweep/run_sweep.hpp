// Carrying out a sweep: every point by itself, each with the verdicts, metrics and trace hash that its experiment has
// alone (`--set PATH=VALUE`), summed up in order of the points.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "experiment/merge.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::verbs {

// Adds the label of the point, if it has one, to an InputError of `check`.
void check_at_point(const SweepPoint& point, const std::function<void()>& check);

// Throws InputError when a point is no instance of its protocol.
void check_points(std::vector<SweepPoint>& points);

// As many of `threads` as fit the largest of the points into memory at the same time. Throws InputError, with the
// estimate, when not even one does.
unsigned threads_within_memory(const std::vector<SweepPoint>& points, unsigned threads);

// REQUIRES: check_points. `seed` takes precedence over those of the points. Points share out the threads where they
// have too few runs to use them. The result does not depend on `options.threads`.
VerbResult simulate_sweep(const std::vector<SweepPoint>& points, std::optional<std::uint64_t> seed,
                          const VerbOptions& options);

// The results of all points as one, without verb and seed.
VerbResult summarise_sweep(const std::vector<SweepPoint>& points, std::vector<VerbResult> results, double seconds);

// All names in the object that points have as `member`, in order.
std::vector<std::string> names_in(const nlohmann::json& points, const char* member);

// One row a point: what was swept, verdicts, of each metric of single runs the mean and its interval, and last the
// metrics of QUANTAS where its document was read.
std::string to_csv(const VerbResult& result);

inline constexpr const char* kSweepTable = "sweep.csv";
inline constexpr const char* kSweepObject = "sweep.json";
inline constexpr const char* kSweepPage = "sweep.html";

}  // namespace parley::verbs
