// The options of `attack`.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace parley::verbs {

struct AttackCommand {
  bool conform = false;
  std::filesystem::path from;  // a scenario; empty: none
  bool keep_going = false;
  bool resume = false;
  std::filesystem::path known;  // a list of known findings; empty: none
  std::optional<double> time_limit;
  std::vector<std::string> nemesis;  // further faults of a protocol
};

}  // namespace parley::verbs
