#include "net/store/load/workload.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

namespace parley::store {
namespace {

constexpr char kKeyPrefix = 'k';

std::vector<double> zipf(std::uint32_t keys, double skew) {
  std::vector<double> up_to;
  double sum = 0;
  for (std::uint32_t key = 0; key < keys; ++key) up_to.push_back(sum += std::pow(key + 1.0, -skew));
  for (double& share : up_to) share /= sum;
  return up_to;
}

}  // namespace

Workload::Workload(const Mix& mix, std::uint64_t seed, std::string run)
    : mix_(mix), rng_(seed), run_(std::move(run)), seen_(mix.keys) {
  if (mix.skew > 0) up_to_ = zipf(mix.keys, mix.skew);
}

Request Workload::next() {
  const std::uint64_t drawn = rng_.below(std::uint64_t{mix_.gets} + mix_.puts + mix_.swaps);
  const std::size_t key = draw_key();
  Request request;
  request.text.name = kKeyPrefix + std::to_string(key);
  if (drawn < mix_.gets) return request;
  request.call = drawn < std::uint64_t{mix_.gets} + mix_.puts ? Call::kPut : Call::kCompareAndSet;
  request.text.value = new_value();
  if (request.call == Call::kCompareAndSet) request.text.expected = seen_[key];
  return request;
}

void Workload::learn(const std::string& key, const std::string& value) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(key.data() + 1, key.data() + key.size(), number);
  if (error == std::errc() && number < seen_.size()) seen_[number] = value;
}

std::size_t Workload::draw_key() {
  if (up_to_.empty()) return rng_.below(mix_.keys);
  const auto place = std::upper_bound(up_to_.begin(), up_to_.end(), rng_.unit());
  return static_cast<std::size_t>(std::min(place, up_to_.end() - 1) - up_to_.begin());
}

std::string Workload::new_value() {
  std::string value = std::to_string(++written_) + run_;
  if (value.size() < mix_.value_bytes) value.resize(mix_.value_bytes, '.');
  return value;
}

}  // namespace parley::store
