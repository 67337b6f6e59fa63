// States, actions and runs as TLC writes them.
#pragma once

#include "checker/finite/explicit/census.hpp"
#include "targets/specs/tlc/messages.hpp"

namespace parley::targets::tlc {

// A run, of which the last state equals the one at `loop`, if that is given.
struct Trace {
  std::vector<finite::Step> steps;
  std::optional<std::size_t> loop = {};
};

class Notation {
 public:
  Notation(const finite::Spec& spec, const finite::Problem& problem) : spec_(spec), actions_(actions_of(problem)) {}

  // A line for each variable.
  std::string state(const finite::State& values) const;
  // Expressions know only their line, so this is the whole of it.
  std::string range(const finite::Place& place) const;

  void print(const Trace& trace, bool shows_only_changes, const Messages& messages) const;
  // TLC's record CounterExample, for -dumpTrace.
  std::string as_json(const Trace& trace) const;
  std::string as_module(const Trace& trace, const std::string& name) const;

 private:
  using Named = std::vector<std::pair<std::string, finite::Value>>;

  Named variables(const finite::State& values) const;
  // The fields of its alias, or else the variables.
  Named shown_in(const finite::Step& step) const;
  // Of those that differ from the former.
  std::string lines(const Named& all, const Named& former) const;
  finite::Place place_of(const finite::Step& step) const;
  std::size_t width_of(const finite::Place& place) const;
  std::string title(const finite::Step& step) const;

  const finite::Spec& spec_;
  std::vector<finite::ActionCount> actions_;
  mutable std::map<std::string_view, std::vector<std::size_t>> widths_;  // of the lines of each file
};

}  // namespace parley::targets::tlc
