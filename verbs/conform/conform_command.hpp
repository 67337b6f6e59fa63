// The options of `conform` and `attack --conform`, which check runs against a model. conform_trace.hpp finds the first
// step that the model does not allow, model_standing.hpp tells whether the model is proved, and safety_monitor.hpp
// checks the protocol's own safety properties.
#pragma once

#include <filesystem>

namespace parley::verbs {

struct ConformCommand {
  std::filesystem::path model;  // empty: the protocol's own
};

}  // namespace parley::verbs
