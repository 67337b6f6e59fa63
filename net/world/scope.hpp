// The part of the fault model (docs/fault-model.md) that a verdict covers.
#pragma once

#include <string>
#include <vector>

namespace parley::world {

struct Scope {
  struct Item {
    std::string name;  // for programs
    std::string text;  // for people
  };

  std::vector<Item> on;
  std::vector<Item> off;
  std::vector<Item> limits;  // that cut this search short

  void fault(const std::string& name, bool is_on, const std::string& if_on, const std::string& if_off) {
    (is_on ? on : off).push_back({name, is_on ? if_on : if_off});
  }
  void limit(const std::string& name, bool has_cut, const std::string& text) {
    if (has_cut) limits.push_back({name, text});
  }
};

}  // namespace parley::world
