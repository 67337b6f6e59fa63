// The hosts that the user names, on the command line or in a file.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace parley::cli::hosts {

struct Host {
  std::string user = {};     // empty: the launcher's default
  std::string name = {};     // empty: this machine, without a launcher
  std::string address = {};  // at which other nodes reach it; empty: found by logging in
  std::uint16_t port = 0;    // of its first node, the others follow; 0: any free ones

  std::string label() const { return name.empty() ? "localhost" : name; }
};

// [USER@]HOST[=ADDRESS[:PORT]]. No part can be taken for an option or by a shell. Throws InputError at `place`.
Host parse_host(std::string_view text, const std::string& file, const std::string& place);

// One host per line; '#' begins a comment. Throws InputError, also if there is none.
std::vector<Host> parse_host_file(std::string_view text, const std::string& file);

}  // namespace parley::cli::hosts
