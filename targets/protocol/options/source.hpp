// This folder declares the protocol target's options by topic: hosts.hpp, store.hpp and testing.hpp. This header has
// those that make ordinary C++ tools work with --source.
#pragma once

#include <optional>

#include "verbs/command/command.hpp"

namespace CLI {  // NOLINT(readability-identifier-naming): CLI11's
class App;
}

namespace parley::targets {

struct SourceCommand {
  bool debug = false;
  bool sanitize = false;
  bool compile_commands = false;
  std::optional<std::size_t> break_at;  // replay
  char** argv = nullptr;
};

// To each verb of `app` that shows --source in its help.
void add_source_options(CLI::App& app, SourceCommand& given);

}  // namespace parley::targets
