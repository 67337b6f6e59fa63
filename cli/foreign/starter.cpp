#include "cli/foreign/starter.hpp"

#include "cli/output.hpp"
#include "experiment/document.hpp"
#include "experiment/modules/installation.hpp"
#include "support/error.hpp"

namespace parley::cli {
namespace {

std::map<std::string, std::string> node_starter_files(bool is_go) {
  const auto copy_of = [](const char* file) { return read_file(installation().data / file); };
  if (!is_go)
    return {{"node.py", copy_of("examples/python/broadcast.py")}, {"parley_node.py", copy_of("python/parley_node.py")}};
  return {{"main.go", copy_of("examples/go/broadcast/main.go")},
          {"go.mod", "module node\n\ngo 1.19\n\nrequire parley v0.0.0\n\nreplace parley => ./parley\n"},
          {"parley/node.go", copy_of("go/src/parley/node.go")},
          {"parley/go.mod", copy_of("go/src/parley/go.mod")}};
}

void write_starter_files(const Command& command, const std::map<std::string, std::string>& files) {
  const std::filesystem::path& folder = command.files.front();
  for (const auto& [name, text] : files)
    if (std::filesystem::exists(std::filesystem::symlink_status(folder / name)))
      throw InputError((folder / name).string(), "", "exists already; nothing was written. Choose another folder");
  for (const auto& [name, text] : files) {
    write_text(folder / name, text);
    if (!command.quiet) say("wrote {}\n", (folder / name).string());
  }
}

}  // namespace

int write_servers_starter(const Command& command) {
  std::map<std::string, std::string> files;
  for (const char* name : {"servers.json", "server.py", "client.py"})
    files[name] = read_file(installation().data / "examples/servers/starter" / name);
  write_starter_files(command, files);
  if (!command.quiet)
    say("\nIn that folder, test the servers with:\n  parley attack --servers servers.json --virtual-time\n");
  return kExitHolds;
}

int write_node_starter(const Command& command, const std::string& language) {
  const std::filesystem::path& folder = command.files.front();
  const bool is_go = language == "go";
  write_starter_files(command, node_starter_files(is_go));
  using std::filesystem::perms;
  if (!is_go)
    permissions(folder / "node.py", perms::owner_exec | perms::group_exec | perms::others_exec,
                std::filesystem::perm_options::add);
  if (!command.quiet)
    say("\nIn that folder, test the node with:\n{}  parley attack --bin {} --workload broadcast --nemesis "
        "partition,kill\n",
        is_go ? "  go build\n" : "", is_go ? "./node" : "./node.py");
  return kExitHolds;
}

}  // namespace parley::cli
