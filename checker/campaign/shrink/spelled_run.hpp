// A case as the shrinker of values needs it. A strategy's message follows from a seed, so its values can change only
// once it is spelled out as a made-up message.
#pragma once

#include <map>

#include "checker/campaign/shrink/case.hpp"

namespace parley::faults::campaign {

// Equal numbers are one value whatever their types, which are then null.
using ValueName = std::pair<const reflect::Type*, Bytes>;
ValueName name_of_value(reflect::ConstRef value);

struct SpelledRun {
  std::vector<Item> items;
  std::vector<Loss> losses;
  std::map<ValueName, std::size_t> first_said = {};  // the item in which a correct process first sends each value
};

// The steps of `found` before its completion. With `spells_strategies`, made-up messages replace those that a strategy
// may have altered, and the steps go on until these have arrived.
SpelledRun spell_out(const ErasedConfig& config, const Case& found, bool spells_strategies);

}  // namespace parley::faults::campaign
