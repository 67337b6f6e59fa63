// The file of -dump: a list of states, or their graph for Graphviz. It is written while they are found.
#pragma once

#include <fstream>

#include "targets/specs/tlc/arguments.hpp"
#include "targets/specs/tlc/notation.hpp"

namespace parley::targets::tlc {

// All throw EnvironmentError. Without a file, they do nothing.
class StateDump {
 public:
  StateDump(Dump dump, const Notation& notation, std::vector<finite::ActionCount> actions);

  void add_state(std::size_t number, const finite::State& state, bool is_initial);
  void add_step(std::size_t from, std::size_t to, std::size_t action);
  void close();

 private:
  void require_written() const;

  Dump dump_;
  const Notation& notation_;
  std::vector<finite::ActionCount> actions_;
  std::ofstream file_;
};

}  // namespace parley::targets::tlc
