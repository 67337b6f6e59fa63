// Runs compilers and build tools, without a shell.
#pragma once

#include <atomic>
#include <stdexcept>
#include <string>
#include <vector>

#include "support/function_ref.hpp"

namespace parley::modules {

// A signal arrived while a tool ran. Exit status 3.
class BuildInterrupted : public std::runtime_error {
 public:
  BuildInterrupted() : std::runtime_error("interrupted while compiling") {}
};

// Runs the commands, one per core at a time. If one fails, prints its output to standard error and throws
// EnvironmentError with `failure`. The time does not count towards --timeout.
void run_tools(const std::vector<std::vector<std::string>>& commands, const std::string& failure);
// Prints what `shorten` makes of that output.
void run_tools(const std::vector<std::vector<std::string>>& commands, const std::string& failure,
               FunctionRef<std::string(const std::string&)> shorten);

// The same for one command. Returns its standard output and standard error together.
std::string tool_output(const std::vector<std::string>& command, const std::string& failure);

struct ToolRun {
  int status = -1;  // as waitpid() gives it
  std::string output;
};

// For a tool that may fail, and whose time counts. It is ended once `stop` is set.
ToolRun run_until_stopped(const std::vector<std::string>& command, const std::atomic<bool>* stop);

}  // namespace parley::modules
