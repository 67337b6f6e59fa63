// One state of a first-order model over a finite universe, with sparse relations, and the execution of queries on it.
#pragma once

#include <atomic>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <vector>

#include "checker/conform/first_order/query.hpp"
#include "models/first_order/run.hpp"

namespace parley::conform {

// A limit was reached, or the stop flag was set.
class Undecided : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class Structure {
 public:
  // Relations start empty, mutable functions at 0 and immutable ones undefined. Everything that may throw Undecided.
  Structure(const first_order::Model& model, const Schema& schema, first_order::Universe universe,
            const std::atomic<bool>* stop);

  Value get(SymbolId symbol, std::span<const Value> arguments) const;
  void set(SymbolId symbol, std::span<const Value> arguments, Value value);
  void set_sort_key(SymbolId order, Value element, Value key);
  bool is_total(SymbolId symbol) const;

  Value& slot(std::size_t index) { return slots_[index]; }
  Value evaluate(const BoundTerm& term);
  // Appends the outputs of each solution, and returns the number of solutions.
  std::size_t collect(const Plan& plan, std::vector<Value>& outputs);
  // Loops over a sort visit at most this many elements.
  void limit_loops(std::size_t elements) { loop_limit_ = elements; }

 private:
  // The entries of a relation, each packed into one word, in ascending order.
  struct Index {
    std::vector<std::uint64_t> keys;
    std::vector<unsigned> bits;  // by position
  };
  struct Contents {
    std::vector<Index> indexes;  // of a relation
    std::vector<Value> values;   // of a function, or the sort keys of an order
  };
  struct Solutions;

  void allocate(SymbolId symbol);
  std::uint64_t key_of(SymbolId symbol, std::size_t index, std::span<const Value> arguments) const;
  std::size_t offset_of(SymbolId symbol, std::span<const Value> arguments) const;
  Value apply(const BoundTerm& term);
  Value calculate(const BoundTerm& term);
  // With null `solutions`, stops at the first one and returns true.
  bool run(const Plan& plan, Solutions* solutions);
  bool scan(const Plan& plan, Solutions* solutions);

  const first_order::Model& model_;
  const Schema& schema_;
  first_order::Universe universe_;
  const std::atomic<bool>* stop_;
  std::vector<Contents> contents_;
  std::vector<Value> slots_;
  std::size_t loop_limit_ = SIZE_MAX;
  std::uint32_t loops_ = 0;
};

inline constexpr std::size_t kMaxArity = 8;  // of symbols and transitions

}  // namespace parley::conform
