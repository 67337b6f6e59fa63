// Weighted servers. A protocol whose Config has `Stake stake` takes its weights from parameters/stake. Its t, and the
// fault budgets of the checkers, are then amounts of stake.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "protocols/core/process.hpp"

namespace parley {

// A weight for each server. Without any, each has weight 1.
class Stake {
 public:
  using value_type = std::uint64_t;

  Stake() = default;
  Stake(std::initializer_list<value_type> weights) {
    for (const value_type weight : weights) push_back(weight);
  }

  void push_back(value_type weight) {
    weights_.push_back(weight);
    total_ += weight;
  }
  void clear() { *this = {}; }

  std::span<const value_type> server_weights() const { return weights_; }
  std::uint64_t total() const { return total_; }

 private:
  std::vector<value_type> weights_;
  std::uint64_t total_ = 0;
};

// The servers of a Config, which must outlive this view. Clients and unknown ids weigh nothing.
class Committee {
 public:
  template <class Config>
  requires requires(const Config& config) { config.n; }
  Committee(const Config& config) : n_(config.n), total_(config.n) {  // NOLINT(google-explicit-constructor): a view
    if constexpr (requires { config.stake.server_weights(); }) {
      weights_ = config.stake.server_weights();
      if (!weights_.empty()) total_ = config.stake.total();
    }
  }

  std::uint64_t total() const { return total_; }
  std::uint64_t weight(ProcessId id) const { return id.value >= n_ ? 0 : weights_.empty() ? 1 : weights_[id.value]; }
  std::uint64_t weight(const ProcessSet& ids) const {
    std::uint64_t sum = 0;
    ids.for_each([&](ProcessId id) { sum += weight(id); });
    return sum;
  }

  // More than two thirds. While less than a third is faulty, any two quorums share a correct server.
  std::uint64_t quorum() const { return 2 * total_ / 3 + 1; }
  // At least a third: such a set has a correct server, and meets every quorum.
  std::uint64_t third() const { return total_ - quorum() + 1; }
  bool is_quorum(const ProcessSet& ids) const { return weight(ids) >= quorum(); }
  bool is_third(const ProcessSet& ids) const { return weight(ids) >= third(); }

  // Weighted round robin: in any total() consecutive turns, each server leads as often as it weighs.
  ProcessId leader(std::uint64_t turn) const;

  // For the end of Protocol::validate: the weights must fit n, and t must be below a third of their sum.
  std::optional<ConfigProblem> validate(std::uint64_t t) const;

 private:
  std::uint32_t n_;
  std::uint64_t total_;
  std::span<const Stake::value_type> weights_;
};

}  // namespace parley
