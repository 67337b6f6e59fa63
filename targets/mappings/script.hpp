// Applies a mapping to a model's trace, which gives the steps and expectations of a scenario.
#pragma once

#include <set>

#include "targets/mappings/itf.hpp"
#include "targets/mappings/mapping.hpp"

namespace parley::mappings {

struct ScriptLine {
  std::string text;
  std::size_t state = 0;  // of the trace
  std::string action;     // that led to this state
  std::size_t mapping_line = 0;
  bool depends_on_model = false;  // the line, or a `for` or `if` before it, has a reference
};

// What the traces so far have exercised.
struct MappingUse {
  std::map<std::string, std::size_t> actions;  // how often each was taken
  std::set<std::size_t> lines;
  std::set<std::string> variables;  // of the model
  std::set<std::string> compared;   // those that an expectation refers to
};

// Throws InputError at the mapping's line, or at the trace's state.
std::vector<ScriptLine> script_of(const ModelMapping& mapping, const ItfTrace& trace, MappingUse& use);

}  // namespace parley::mappings
