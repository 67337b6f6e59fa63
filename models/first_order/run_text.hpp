// Runs as text.
#pragma once

#include <string>
#include <vector>

#include "models/first_order/run.hpp"

namespace parley::first_order {

// "node0", "true", "-3".
std::string value_text(const Model& model, SortId sort, Value value);
// "vote(node0, value1)".
std::string entry_text(const Model& model, const Symbol& symbol, const std::vector<Value>& tuple);
// "cast(n=node0, v=value1)".
std::string step_text(const Model& model, const Step& step);

// A before/after table for each step. The first lists every entry but those that stay false; later ones list changes.
std::string to_table(const Model& model, const Run& run);

}  // namespace parley::first_order
