// Starts another program, without a shell.
#pragma once

#include <optional>
#include <string>
#include <sys/types.h>
#include <variant>
#include <vector>

namespace parley {

struct SpawnOptions {
  // Inherited, a descriptor, or the name of a file. Output is appended to a file.
  using Stream = std::variant<std::monostate, int, std::string>;

  Stream input = {};
  Stream output = {};
  Stream errors = {};
  std::string program = {};  // searched in PATH; empty: the first word
  std::optional<std::vector<std::string>> environment = {};
  bool resets_sigpipe = false;
};

// The process gets a group of its own, so that Ctrl-C reaches only the parent, which ends its children in order. No
// signal is blocked in it. Returns an errno, and sets `pid` only if that is 0.
int spawn_process(std::vector<std::string> words, SpawnOptions options, pid_t& pid);

}  // namespace parley
