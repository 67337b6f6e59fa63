// Code may count the different integers in messages where no comparison shows it: a table fills up, or their number is
// divided. A search with so many integers is too large, so one process only hears them one after the other. If it then
// does what it never does with the listed integers, those do not stand for all. Nor do they if it holds only so many,
// and the listed ones are too few to make it drop any.
#pragma once

#include "checker/derive/cpp/scout.hpp"

namespace parley::derive::cpp {

// What the code has been seen to do.
class Conduct {
 public:
  void add(const Operands& operands);
  void add(const Path& path);

  // A line of the user's at which `known` has nothing like it.
  std::optional<SourceLine> first_beyond(const Conduct& known, Places& places) const;

 private:
  std::set<std::pair<void*, int>> signs_;  // of the difference of the operands, at each site
  std::set<std::tuple<SourceLine, Path::Ending, std::set<Effect::Kind>>> deeds_;
};

struct ProcessionResult {
  Conduct conduct = {};
  std::size_t capacity = 0;   // the most integers that the process has held when it made no room for the next
  bool is_cut_short = false;  // by too many messages or paths
};

// With the first integers of `rest`, of which none is listed.
ProcessionResult hold_procession(const Code& code, const Integers& listed, const Gap& rest);

}  // namespace parley::derive::cpp
