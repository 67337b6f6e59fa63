#include "deploy/simulated/latency_sample.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <vector>

namespace parley::deploy::hosts {
namespace {

std::span<const double> section_of(std::span<const double> all, std::size_t index, std::size_t count) {
  return all.first(all.size() * (index + 1) / count).subspan(all.size() * index / count);
}

double average_of(std::span<const double> values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

}  // namespace

LatencySummary summarise_latencies(std::span<const double> latencies) {
  std::vector<double> ordered(latencies.begin(), latencies.end());
  const auto percentile = [&](std::ptrdiff_t percent) {
    const auto place = ordered.begin() + std::ssize(ordered) * percent / 100;
    std::nth_element(ordered.begin(), place, ordered.end());
    return *place;
  };
  return {average_of(latencies), percentile(50), percentile(99)};
}

// By sectioning: neighbours in a queue wait alike, but long sections of a run are nearly independent. A trend widens
// the interval as well.
double relative_uncertainty(std::span<const double> latencies) {
  constexpr std::size_t kSections = 10;
  constexpr double kStudent = 2.262;  // for nine degrees of freedom
  if (latencies.size() < kSections) return 1;
  const LatencySummary whole = summarise_latencies(latencies);
  LatencySummary squares;
  for (std::size_t index = 0; index < kSections; ++index) {
    const LatencySummary part = summarise_latencies(section_of(latencies, index, kSections));
    for (const auto figure : {&LatencySummary::mean, &LatencySummary::p50, &LatencySummary::p99})
      if (whole.*figure > 0) squares.*figure += std::pow(part.*figure / whole.*figure - 1, 2);
  }
  const double widest = std::max({squares.mean, squares.p50, squares.p99});
  return std::min(1.0, kStudent * std::sqrt(widest / (kSections * (kSections - 1))));
}

// Each quarter must wait longer than the one before, by more than chance explains. Chance moves a queue by the root of
// the number of arrivals, and a mean by its standard error.
bool shows_growing_queue(std::span<const double> latencies, double gap) {
  constexpr std::size_t kQuarters = 4;
  if (latencies.size() < kQuarters) return false;
  const auto count = static_cast<double>(latencies.size());
  const double mean = average_of(latencies);
  double variance = 0;
  for (const double latency : latencies) variance += (latency - mean) * (latency - mean) / count;
  const double by_chance = std::max(gap * std::sqrt(count / kQuarters), 2 * std::sqrt(variance * kQuarters / count));
  const auto quarter = [&](std::size_t index) { return average_of(section_of(latencies, index, kQuarters)); };
  return std::min({quarter(1) - quarter(0), quarter(2) - quarter(1), quarter(3) - quarter(2)}) > by_chance;
}

}  // namespace parley::deploy::hosts
