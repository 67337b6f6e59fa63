// What the program says on standard output, and where its results may go.
#pragma once

#include <filesystem>
#include <fmt/format.h>
#include <string>
#include <string_view>
#include <utility>

#include "support/streams.hpp"
#include "verbs/command/command.hpp"

namespace parley::cli {

// Throws EnvironmentError when it is plain now that --json or --out cannot be written, lest it show after hours of
// work. Leaves nothing behind.
void check_outputs(const Command& command);

}  // namespace parley::cli
