// The hosts that the user names, on the command line or in a file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace parley::deploy::hosts {

struct Host {
  std::string user = {};           // empty: the launcher's default
  std::string name = {};           // empty: this machine, without a launcher
  std::string address = {};        // at which other nodes reach it; empty: found by logging in
  std::uint16_t port = 0;          // of its first node, the others follow; 0: any free ones
  std::string listen = {};         // where its nodes listen; empty: at `address` if it has that, else where ssh arrived
  std::uint16_t ssh_port = 0;      // 0: ssh's default
  std::string identity_file = {};  // for ssh

  std::string label() const { return name.empty() ? "localhost" : name; }
};

// Also me@corp.example or CORP\me. ssh takes no such name for an option.
bool is_user_name(std::string_view name);

// [USER@]HOST[=ADDRESS[:PORT]]. No part can be taken for an option or by a shell. Throws InputError at `place`.
Host parse_host(std::string_view text, const std::string& file, const std::string& place);

// The words of a list with commas and ranges, as Slurm and Ansible write them: n[01-03,7],m or n[01:03].
std::vector<std::string> expand_hosts(std::string_view list, const std::string& file, const std::string& place);

// Such lists, an MPI host file, or an Ansible inventory in INI or YAML form; '#' begins a comment. Throws InputError,
// also if there is none.
std::vector<Host> parse_host_file(std::string_view text, const std::string& file);

// The same, and for an inventory also what Ansible reads beside it: group_vars, host_vars and its configuration.
using Warn = std::function<void(const std::string&)>;
std::vector<Host> read_host_file(const std::filesystem::path& file, const Warn& warn);

}  // namespace parley::deploy::hosts
