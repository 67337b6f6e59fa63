// A protocol whose handlers run in another program, such as Python (docs/hosted.md).
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "modules/plugin.hpp"

namespace parley::experiment {
struct Experiment;
struct VerbResult;
}  // namespace parley::experiment

namespace parley::modules {
struct ProtocolModule;
}  // namespace parley::modules

namespace parley::verbs {

struct ProtocolEntry;

struct HostedProtocol {
  const modules::ProtocolModule* module = nullptr;
  std::string code;  // changes whenever the program's source does
  // Makes the verbs of this entry confirm their results.
  void (*guard)(ProtocolEntry&) = nullptr;
  // Replays each finding in a fresh process, and adds what is trusted to the scope. Throws InputError.
  void (*confirm)(experiment::VerbResult&) = nullptr;
  // At the next handler, the program's debugger replaces this process.
  void (*debug_next_step)() = nullptr;
  // Before a real node starts. Throws InputError if the protocol is only for tests, and no launcher has started it.
  void (*prepare_node)(bool is_launched) = nullptr;
  std::vector<std::string> files = {};  // that the program needs beside itself, relative to its folder
  // Starts a process that runs the handlers on symbolic values (checker/derive/remote.hpp). Null if there is none.
  std::function<std::optional<std::string>(const std::string&)> (*run_symbolically)(const experiment::Experiment&) =
      nullptr;
};

// Starts the program and reads its schema. A process hosts at most one protocol. Throws InputError.
HostedProtocol host_protocol(const std::filesystem::path& file);

struct HostedPlugin : modules::Plugin {
  static constexpr const char* kName = "hosted";
  decltype(&host_protocol) host = host_protocol;
};

// Makes it the user's protocol, which replaces a built-in one of the same name.
void keep_hosted(const HostedProtocol& hosted, const std::filesystem::path& file);

// Null unless --source has named one.
const HostedProtocol* hosted_protocol();

}  // namespace parley::verbs
