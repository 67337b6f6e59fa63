// A system whose states count as one if their first words agree. The breadth-first searches and the graph of states
// keep the first such state that they meet.
#pragma once

#include "checker/explore/system.hpp"

namespace parley::explore {

class KeyedSystem : public System {
 public:
  virtual std::size_t key_width() const = 0;
};

inline std::size_t key_width_of(const System& system) {
  const auto* keyed = dynamic_cast<const KeyedSystem*>(&system);
  return keyed == nullptr ? system.width() : keyed->key_width();
}

}  // namespace parley::explore
