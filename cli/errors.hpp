// Turns errors into one line on standard error and an exit status.
#pragma once

#include <functional>
#include <string>

#include "cli/command.hpp"

namespace parley::cli {

// For errors that all ranks have alike (on_all_ranks): the first rank prints `text`.
int refuse(const std::string& text);

// The exit status that `body` returns, or that of the error it throws.
int guarded(const Command& command, const std::function<int()>& body);

}  // namespace parley::cli
