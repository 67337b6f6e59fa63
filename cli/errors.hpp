// Turns errors into one line on standard error and an exit status.
#pragma once

#include <functional>
#include <string>

#include "verbs/command/command.hpp"

namespace parley::cli {

// From now on, code under test cannot end the program with a status of its own.
void refuse_exits_of_handlers();

// For errors that all ranks have alike (on_all_ranks): the first rank prints `text`.
int refuse(const std::string& text);

// The exit status that `body` returns, or that of the error it throws. `advice` follows the error.
int guarded(const Command& command, const std::function<int()>& body, const std::string& advice = {});

}  // namespace parley::cli
