// The latencies of consecutive requests, and whether they are those of a steady state.
#pragma once

#include <span>

namespace parley::deploy::hosts {

struct LatencySummary {
  double mean = 0;
  double p50 = 0;
  double p99 = 0;
};

// REQUIRES: there is a latency.
LatencySummary summarise_latencies(std::span<const double> latencies);

// The widest half of a 95% confidence interval of those three, as a share of its value; at most 1.
double relative_uncertainty(std::span<const double> latencies);

// Whether they show a queue that keeps growing, if requests arrive `gap` apart on average.
bool shows_growing_queue(std::span<const double> latencies, double gap);

}  // namespace parley::deploy::hosts
