// The command line, as a function. words.hpp prepares the words, command.cpp parses them, and dispatch.hpp takes the
// parsed command to its exit status. errors.hpp turns an error into one line on standard error.
#pragma once

namespace parley::cli {

// Parses and runs. Returns the exit status; never throws.
int run_command(int argc, char** argv);

}  // namespace parley::cli
