// An array or a list that keeps integers from messages, and has more places than the listed ones can overfill. No
// search with those integers sees what the code does once it is full.
#pragma once

#include "checker/derive/cpp/scout.hpp"

namespace parley::derive::cpp {

class SpareTables {
 public:
  // Of a state of the code, where so many integers are listed.
  void note(reflect::ConstRef value, std::size_t listed);

  bool empty() const;
  // Whether one of them takes a place for each different integer, and so would fill up with more like `integer`. A
  // table by round or by kind of message does not: some run puts one integer in two of its places.
  bool has_set_of(std::int64_t integer) const;

 private:
  struct Table {
    Integers ever_held;
    Integers repeated;          // in two places at once
    std::size_t most_held = 0;  // different ones at once
  };

  std::map<std::vector<std::size_t>, Table> tables_;  // by the positions of the parts that lead to each
  std::vector<std::size_t> path_;
};

}  // namespace parley::derive::cpp
