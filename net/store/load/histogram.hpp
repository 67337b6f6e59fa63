// Counts of values over many orders of magnitude with a bounded relative error, in constant memory, after the idea of
// HdrHistogram (G. Tene): buckets of equal width within a power of two, so that none is wider than 2^-7 of its values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace parley::store {

class Histogram {
 public:
  // A value and what it is told as differ by less than value / 2^kBits.
  static constexpr unsigned kBits = 7;

  void record(std::uint64_t value);
  void add(const Histogram& other);

  std::uint64_t count() const { return count_; }
  std::uint64_t least() const { return count_ == 0 ? 0 : least_; }
  std::uint64_t most() const { return most_; }
  double mean() const;

  // The smallest value that at least `share` of all values do not exceed, told as the largest that falls into its
  // bucket. 0 where nothing was recorded. REQUIRES: 0 <= share <= 1.
  std::uint64_t quantile(double share) const;

 private:
  static constexpr std::size_t kHalf = std::size_t{1} << kBits;
  static constexpr std::size_t kBuckets = (64 - kBits + 1) * kHalf;

  static std::size_t bucket_of(std::uint64_t value);
  static std::uint64_t last_of(std::size_t bucket);

  std::array<std::uint64_t, kBuckets> buckets_{};
  std::uint64_t count_ = 0;
  std::uint64_t least_ = ~std::uint64_t{0};
  std::uint64_t most_ = 0;
  double sum_ = 0;
};

}  // namespace parley::store
