// The testing API on experiment.json, for the matrix: planted_testbed attack|explore
#include <iostream>

#include "parley/testing.hpp"
#include "tests/cli/planted/cpp/planted.hpp"

int main(int count, char** words) {
  const parley::Testbed testbed = parley::testbed<parley::planted::Protocol>("experiment.json");
  const bool explores = count > 1 && std::string_view(words[1]) == "explore";
  const parley::CheckResult result = explores ? testbed.explore() : testbed.attack(0.1);
  std::cout << result;
  if (static_cast<bool>(result.holds(parley::Strength::kExhaustive)) != (explores && result.status == 0)) return 2;
  return result.status;
}
