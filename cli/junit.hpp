// --junit: a verb's verdicts as the XML report that CI systems show.
#pragma once

#include "verbs/command/command.hpp"

namespace parley::cli {

struct JunitCommand {
  std::filesystem::path junit;  // empty: none
};

// Runs `verb`, and makes the report from the JSON result that it leaves, or from what it throws.
int with_junit(Command& command, const std::function<int()>& verb);

}  // namespace parley::cli
