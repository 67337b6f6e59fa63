// A protocol whose handlers run in another program, such as Python (docs/hosted.md).
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace parley::cli {

struct ProtocolEntry;
struct ProtocolModule;
struct VerbResult;

struct HostedProtocol {
  const ProtocolModule* module = nullptr;
  std::string code;  // changes whenever the program's source does
  // Makes the verbs of this entry confirm their results.
  void (*guard)(ProtocolEntry&) = nullptr;
  // Replays each finding in a fresh process, and adds what is trusted to the scope. Throws InputError.
  void (*confirm)(VerbResult&) = nullptr;
  // At the next handler, the program's debugger replaces this process.
  void (*debug_next_step)() = nullptr;
  std::vector<std::string> files = {};  // that the program needs beside itself, relative to its folder
};

// Starts the program and reads its schema. A process hosts at most one protocol. Throws InputError.
HostedProtocol host_protocol(const std::filesystem::path& file);

// Null unless --source has named one.
const HostedProtocol* hosted_protocol();

}  // namespace parley::cli
