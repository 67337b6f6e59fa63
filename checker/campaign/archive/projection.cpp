#include "checker/campaign/archive/projection.hpp"

#include <numeric>

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"

namespace parley::faults::campaign {
namespace {

constexpr double kAlmostSurely = 1000;  // a factor of weights

bool only_grows(const Feature& feature, const Trend& trend) {
  constexpr std::uint64_t kRisesPerFall = 6;
  return feature.scale != Scale::kName && trend.falls * kRisesPerFall < trend.rises;
}

// Such features are mostly copies of each other.
bool move_together(const Trend& first, const Trend& second) {
  constexpr std::uint64_t kRisesPerDifference = 100;
  const auto distance = [](std::uint64_t a, std::uint64_t b) { return std::max(a, b) - std::min(a, b); };
  return kRisesPerDifference * (distance(first.rises, second.rises) + distance(first.falls, second.falls)) <=
         first.rises;
}

// Leaves room for a comparison with each process.
template <class Row>
void append_marks(Row& hashes, const Row& marks) {
  constexpr std::uint32_t kOddMultiplier = 0x9e3779b1;
  for (std::size_t at = 0; at < kMostRead; ++at) hashes[at] = hashes[at] * kOddMultiplier + 2 * kMostRead * marks[at];
}

// The loops are vectorised only where the compiler sees that the rows do not overlap.
template <class Row>
[[gnu::always_inline]] inline void add_comparison(Row& hashes, Scale scale, const Row& values, std::uint32_t other) {
  if (scale == Scale::kName)
    for (std::size_t at = 0; at < kMostRead; ++at) hashes[at] += other == values[at] ? 1U : 0U;
  if (scale == Scale::kCounter)
    for (std::size_t at = 0; at < kMostRead; ++at) hashes[at] += other < values[at] ? 1U : 0U;
}

}  // namespace

Projection::Projection(Rng& rng, std::span<const Feature> features, std::span<const Trend> trends,
                       std::uint32_t servers, const Odds& odds)
    : view_(coin(rng)   ? View::kPairs
            : coin(rng) ? View::kDistinct
                        : View::kAll),
      shows_absence_(view_ != View::kPairs || coin(rng)),
      takes_any_plan_(rng.chance(odds.projection.any_plan)),
      shows_witnesses_(coin(rng)),
      servers_(servers) {
  const bool is_declared = std::ranges::count(features, Origin::kDeclared, &Feature::origin) > 0 && coin(rng);
  const bool shows_falls = trends[kOrphanKinds].rises > 0;  // processes restart
  const bool shows_output = coin(rng);
  std::vector<double> weights(features.size());
  for (std::size_t index = 0; index < features.size(); ++index) {
    if (trends[index].rises > 0)
      weights[index] = only_grows(features[index], trends[index]) ? odds.projection.monotone_weight : 1;
    if (is_declared && features[index].origin != Origin::kDeclared) weights[index] = 0;
    if (features[index].origin == Origin::kOutput) weights[index] *= shows_output ? kAlmostSurely : 0;
  }
  if (shows_falls && coin(rng)) weights[kOrphanKinds] *= kAlmostSurely;
  const std::uint32_t most = odds.projection.most_fields;
  const std::uint32_t drawn = most - below32(rng, most / 2 + 1) + (view_ == View::kPairs ? 1U : 0U);
  while (is_declared || columns_.size() < drawn) {
    std::vector<double> sums(weights.size());
    std::partial_sum(weights.begin(), weights.end(), sums.begin());
    const auto index =
        static_cast<std::uint32_t>(std::ranges::upper_bound(sums, rng.unit() * sums.back()) - sums.begin());
    if (index == sums.size()) return;
    for (std::size_t other = 0; other < weights.size(); ++other) {
      const bool are_outputs = features[index].origin == Origin::kOutput && features[other].origin == Origin::kOutput;
      if (other == index || are_outputs || (!is_declared && move_together(trends[index], trends[other])))
        weights[other] = 0;
    }
    set_[index] = true;
    columns_.push_back({index, features[index].scale, shows_falls && only_grows(features[index], trends[index])});
  }
}

Projection::Reading Projection::read(const Column& column, const FeatureReader& reader, const Execution& run) const {
  Reading reading;
  for (std::size_t process = 0; process < reader.processes(); ++process) {
    const std::size_t index = reader.index_of(process, column.feature);
    const std::uint32_t value = reader.values()[index];
    const bool is_label = column.scale == Scale::kLabel;
    reading.values[process] = is_label ? 0 : value;
    reading.marks[process] = (is_label ? 4 * value : 0) + (shows_absence_ && value == 0 ? 2U : 0U) +
                             (column.shows_fall && value < run.world.peaks[index] ? 1U : 0U);
  }
  return reading;
}

std::uint64_t Projection::key_of_all(const FeatureReader& reader, const Execution& run) const {
  const auto counts = [&](const Row& row, std::size_t process) {
    return view_ == View::kAll || std::count(row.data(), &row[process], row[process]) == 0;
  };
  Row hashes{};
  for (const Column& column : columns_) {
    const Reading reading = read(column, reader, run);
    append_marks(hashes, reading.marks);
    for (std::size_t process = 0; process < reader.processes(); ++process)
      if (column.scale == Scale::kName || counts(reading.values, process))
        add_comparison(hashes, column.scale, reading.values, reading.values[process]);
  }
  std::uint64_t key = shows_witnesses_ ? run.world.monitor.witnessed().bits : 0;
  for (std::size_t process = 0; process < reader.processes(); ++process)
    key += counts(hashes, process) ? blend(blend(hashes[process], 0), 0) : 0;
  return key;
}

Keys Projection::keys_of_pairs(const FeatureReader& reader, const Execution& run) const {
  std::array<Row, kMostRead> beside{};  // by process, how each other one looks beside it
  for (const Column& column : columns_) {
    const Reading reading = read(column, reader, run);
    for (std::size_t process = 0; process < reader.processes(); ++process) {
      append_marks(beside[process], reading.marks);
      add_comparison(beside[process], column.scale, reading.values, reading.values[process]);
    }
  }
  Keys keys;
  for (std::size_t first = 0; first < reader.processes(); ++first) {
    for (std::size_t second = 0; second < first; ++second) {
      const auto [low, high] = std::minmax(beside[first][second], beside[second][first]);
      const std::uint64_t key = std::uint64_t{high} << 32 | low;
      if (std::ranges::count(keys, key) == 0) keys.push_back(key);
    }
  }
  return keys;
}

Keys Projection::keys(const FeatureReader& reader, const Execution& run) const {
  return view_ == View::kPairs ? keys_of_pairs(reader, run) : Keys{key_of_all(reader, run)};
}

}  // namespace parley::faults::campaign
