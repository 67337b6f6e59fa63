#include "net/store/load/histogram.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

namespace parley::store {

// Values below 2^(kBits+1) have a bucket each; above, the leading kBits+1 bits of a value and how many follow name it.
std::size_t Histogram::bucket_of(std::uint64_t value) {
  const auto width = static_cast<unsigned>(std::bit_width(value));
  const unsigned dropped = width > kBits + 1 ? width - kBits - 1 : 0;
  return dropped * kHalf + static_cast<std::size_t>(value >> dropped);
}

std::uint64_t Histogram::last_of(std::size_t bucket) {
  if (bucket < 2 * kHalf) return bucket;
  const std::size_t dropped = bucket / kHalf - 1;
  const std::uint64_t leading = bucket - dropped * kHalf;
  return ((leading + 1) << dropped) - 1;
}

void Histogram::record(std::uint64_t value) {
  ++buckets_[bucket_of(value)];
  ++count_;
  least_ = std::min(least_, value);
  most_ = std::max(most_, value);
  sum_ += static_cast<double>(value);
}

void Histogram::add(const Histogram& other) {
  for (std::size_t at = 0; at < kBuckets; ++at) buckets_[at] += other.buckets_[at];
  count_ += other.count_;
  least_ = std::min(least_, other.least_);
  most_ = std::max(most_, other.most_);
  sum_ += other.sum_;
}

double Histogram::mean() const {
  return count_ == 0 ? 0 : sum_ / static_cast<double>(count_);
}

std::uint64_t Histogram::quantile(double share) const {
  if (count_ == 0) return 0;
  const auto wanted =
      std::max<std::uint64_t>(1, static_cast<std::uint64_t>(std::ceil(share * static_cast<double>(count_))));
  std::uint64_t below = 0;
  for (std::size_t at = 0; at < kBuckets; ++at) {
    below += buckets_[at];
    if (below >= wanted) return std::min(last_of(at), most_);
  }
  return most_;
}

}  // namespace parley::store
