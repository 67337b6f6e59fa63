// What a load generator asks of a store: which calls, on which keys, with how long values.
//
// Every value written is a new one, so that a history of the run tells which write a read has seen. A compare-and-set
// expects the value that the generator saw last under the key, so that it succeeds unless another one came before it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "net/store/request.hpp"
#include "protocols/core/random.hpp"

namespace parley::store {

struct Mix {
  // Shares of the calls, relative to each other. REQUIRES: not all are 0.
  std::uint32_t gets = 50;
  std::uint32_t puts = 40;
  std::uint32_t swaps = 10;  // compare-and-set
  std::uint32_t keys = 1000;
  // Key k of 0, 1, ... is asked for with a frequency of (k + 1)^-skew (Zipf's law); 0: all equally often.
  double skew = 0;
  std::size_t value_bytes = 100;  // at least: a value is as long as it must be to be new
};

class Workload {
 public:
  // `run` is part of every value, so that no value is that of another run on the same store.
  Workload(const Mix& mix, std::uint64_t seed, std::string run = {});

  Request next();

  // What a key was seen to hold.
  void learn(const std::string& key, const std::string& value);

 private:
  std::size_t draw_key();
  std::string new_value();

  Mix mix_;
  Rng rng_;
  std::string run_;
  std::vector<double> up_to_;      // shares of the keys, summed up; empty: all equal
  std::vector<std::string> seen_;  // by key
  std::uint64_t written_ = 0;
};

}  // namespace parley::store
