// The options of `attack`, a campaign of seeded runs with drawn faults and schedules (attack.hpp). attack_portfolio.hpp
// shares the effort between sampling and a systematic search, attack_shorter.hpp looks for a shorter finding, and
// attack_summary.hpp makes the result.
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
