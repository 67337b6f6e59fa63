// A model of ground instances, completed to a finite structure in which clauses can be evaluated.
#pragma once

#include <utility>
#include <vector>

#include "checker/inductive/clauses.hpp"
#include "checker/inductive/encoding.hpp"

namespace parley::first_order {

// What Z3 left open is false, or the first element. Each element is named by a ground term of least depth.
class Candidate final : public Interpretation {
 public:
  Candidate(Clauses& clauses, const z3::model& model);

  // Its tables or its evaluations exceeded their limits; no result then counts.
  bool too_large() const { return too_large_; }
  std::size_t evaluations() const { return evaluations_; }
  // Ground terms for the clause's variables that make it false here and give no term deeper than `depth`.
  std::vector<z3::expr_vector> false_instances(const Clause& clause, std::size_t depth, std::size_t max_instances);
  // Whether false_instances skipped an element for its depth since this was last asked.
  bool skipped_deeper() { return std::exchange(skipped_, false); }

  const Universe& universe() const override { return universe_; }
  Table table(z3::expr term, const std::vector<SortId>& domain, SortId range) override;

 private:
  struct Element {
    z3::expr term;
    std::size_t depth;
  };
  struct Entry {
    std::size_t function;
    std::vector<unsigned> arguments;  // Z3's ids of the values
    unsigned value;
  };

  std::vector<Entry> read_entries(const z3::model& model) const;
  bool name_elements(const std::vector<Entry>& entries, std::size_t depth);
  void fill_tables(const std::vector<Entry>& entries);
  std::size_t evaluate(std::size_t index);
  std::size_t lookup(const Gate& gate);
  void search(const Clause& clause, std::size_t bound, std::size_t depth, std::size_t max_instances);

  Clauses& clauses_;
  std::vector<std::vector<Element>> elements_;       // by sort, in order of depth
  std::unordered_map<unsigned, std::size_t> index_;  // of the element, by Z3's id of the value
  Universe universe_;
  std::vector<std::vector<unsigned>> tables_;  // by function; empty: all zero
  std::vector<std::size_t> values_;            // of variables, by gate
  std::vector<z3::expr_vector> found_;
  std::size_t evaluations_ = 0;
  bool too_large_ = false;
  bool skipped_ = false;
};

}  // namespace parley::first_order
