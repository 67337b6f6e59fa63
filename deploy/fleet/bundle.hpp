// The files that a host needs to run the experiment's nodes, and the command that installs them and starts the agent.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "deploy/fleet/host_list.hpp"
#include "deploy/fleet/options.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::deploy::hosts {

inline constexpr const char* kLibraryName = "libparley.so";

struct BundleFile {
  std::string name;  // in the agent's folder
  std::string bytes;
  std::string digest;
};

using Bundle = std::vector<BundleFile>;

// Throws EnvironmentError.
std::string read_bytes(const std::filesystem::path& file);
std::string gzipped(std::string bytes);

// This very program, its library, and the modules of the points. For other hosts, also the system's libraries. Throws
// EnvironmentError and InputError.
Bundle make_bundle(const std::vector<SweepPoint>& points, bool is_shipped = true);

// On another host, the command prints {"logged_in": true} and reads the name of its folder as a line.
// It prints {"wants": DIGEST, "gzip": BOOL} for each file that the host lacks, and reads a line with a length and so
// many bytes. Then it is the agent.
std::vector<std::string> launch_command(const Host& host, const HostsCommand& given, const Bundle& bundle,
                                        const std::filesystem::path& out);

// ssh with the options and the name of this host.
std::vector<std::string> ssh_command(const Host& host);

}  // namespace parley::deploy::hosts
