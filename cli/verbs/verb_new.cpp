// `new`: a small working input of any kind to start from, copied from examples/.
#include <algorithm>
#include <cctype>
#include <sstream>

#include "cli/verbs/verbs.hpp"
#include "modules/installation.hpp"
#include "support/error.hpp"
#include "support/replace.hpp"
#include "support/streams.hpp"
#include "targets/kinds.hpp"
#include "targets/protocol/options.hpp"
#include "targets/servers/options.hpp"

namespace parley::cli {
namespace {

constexpr std::string_view kStarterName = "starter";

// C++ keywords, and target names that CMake reserves.
constexpr std::string_view kReservedNames =
    " alignas alignof and and_eq asm auto bitand bitor bool break case catch char class compl concept const const_cast"
    " consteval constexpr constinit continue decltype default delete do double dynamic_cast else enum explicit export"
    " extern false float for friend goto if inline int long mutable namespace new noexcept not not_eq nullptr operator "
    "or"
    " or_eq private protected public register requires return short signed sizeof static struct switch template this"
    " thread_local throw true try typedef typeid typename union unsigned using virtual void volatile while xor xor_eq"
    " all clean help install package test properties parley std boost fmt rc linux unix errno ";

// Whether a function or namespace of Parley's has that name: the protocol's namespace would collide with it.
bool is_declared_by_parley(const std::string& name) {
  for (const char* folder : {"support", "protocols/core", "faults", "net/world", "net/sim", "net/store"}) {
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(modules::installation().includes.front() / folder)) {
      if (entry.path().extension() != ".hpp") continue;
      const std::string text = support::read_file(entry.path());
      if (text.find(" " + name + "(") != std::string::npos || text.find(" " + name + "::") != std::string::npos ||
          text.find("::" + name + " {") != std::string::npos)
        return true;
    }
  }
  return false;
}

std::string protocol_name_for(const std::filesystem::path& folder) {
  std::string name;
  for (const char c : (std::filesystem::absolute(folder) / "").lexically_normal().parent_path().filename().string()) {
    const auto byte = static_cast<unsigned char>(c);
    name += std::isalnum(byte) != 0 ? static_cast<char>(std::tolower(byte)) : '_';
  }
  if (name.ends_with("_test")) name += "_protocol";  // --source leaves such files out
  // With a built-in name, forgetting --source would silently check the built-in protocol.
  const bool usable = !name.empty() && std::isalpha(static_cast<unsigned char>(name[0])) != 0 &&
                      kReservedNames.find(" " + name + " ") == std::string_view::npos &&
                      std::ranges::count(modules::installation().protocols, name) == 0 && !is_declared_by_parley(name);
  return usable ? name : "my_" + name + (name == "test" ? "_protocol" : "");
}

// The file names the protocol or module, and a test imports it.
std::string name_for_file(const std::filesystem::path& file, const targets::InputKind& kind) {
  std::string name = file.stem();
  if (std::isalpha(static_cast<unsigned char>(name[0])) == 0 ||
      !std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; }))
    throw InputError(file.string(), "", "expected a name of letters, digits and underscores");
  if (kind.target != &targets::kProtocolTarget) return name;
  if (name == "parley" || std::ranges::count(modules::installation().protocols, name) > 0)
    throw InputError(file.string(), "",
                     "Parley has something of that name; choose another, such as my_" + file.filename().string());
  if (file.extension() != ".py" &&
      (name.ends_with("_test") || name == "main" || name == "build" || name == "out" || name == "test"))
    throw InputError(file.string(), "", "the build gives that name a meaning; choose another");
  return name;
}

// By their paths within the new folder.
using StarterFiles = std::map<std::filesystem::path, std::string>;

// `sources` are in examples/. The kit is copied to the subfolder parley.
StarterFiles starter_files(std::string_view sources, std::string_view kit, const std::string& name) {
  const auto renamed = [&](std::string text) {
    if (!kit.empty()) replace_all(text, std::string("../../../").append(kit), "./parley");
    replace_all(text, kStarterName, name);
    return text;
  };
  const std::filesystem::path& data = modules::installation().data;
  StarterFiles files;
  const auto add = [&](const std::filesystem::path& file) {
    if (is_regular_file(file) && file.has_extension())
      files[renamed(file.filename())] = renamed(support::read_file(file));
  };
  std::istringstream words{std::string(sources)};
  for (std::string source; words >> source;) {
    std::error_code is_file;
    std::ranges::for_each(std::filesystem::directory_iterator(data / "examples" / source, is_file), add);
    add(data / "examples" / source);
  }
  if (kit.empty()) return files;
  for (const std::filesystem::path& path : std::filesystem::recursive_directory_iterator(data / kit))
    if (const auto file = path.lexically_relative(data / kit); is_regular_file(path) && *file.begin() != "target")
      files["parley" / file] = support::read_file(path);
  return files;
}

int write_starter(const Command& command, const std::filesystem::path& folder, const StarterFiles& files,
                  const std::string& next) {
  for (const auto& [file, text] : files)
    if (std::filesystem::exists(std::filesystem::symlink_status(folder / file)))
      throw InputError((folder / file).string(), "", "exists already; nothing was written. Choose another folder");
  for (const auto& [file, text] : files) {
    experiment::write_text(folder / file, text);
    if (text.starts_with("#!")) permissions(folder / file, std::filesystem::perms{0755});
    if (!command.quiet && !file.has_parent_path()) support::say("wrote {}\n", (folder / file).string());
  }
  if (!command.quiet) support::say("\nIn that folder, check it with:\n  {}\n", next);
  return experiment::kExitHolds;
}

// The kind that the extension asks for. Any other name is that of a folder.
const targets::InputKind& kind_to_start(const std::filesystem::path& given) {
  const std::string extension = given.extension();
  constexpr std::string_view kOfOthers = ".c .cc .cfg .cpp .h .java .js .json .jsonl .sh .toml .ts .txt .yaml";
  const auto has_it = [&](const targets::InputKind& kind) { return experiment::lists_word(kind.endings, extension); };
  const bool is_file = !is_directory(given) && (experiment::lists_word(kOfOthers, extension) ||
                                                std::ranges::any_of(targets::input_kinds(), has_it));
  std::string known;
  for (const targets::InputKind& kind : targets::input_kinds()) {
    const std::string_view ending = kind.endings.substr(0, kind.endings.find(' '));
    if (!kind.starter.empty() && ending == (is_file ? extension : "/")) return kind;
    if (!kind.starter.empty() && ending.starts_with('.')) known.append(ending) += ", ";
  }
  throw InputError(given.string(), "",
                   "expected a name that ends in " + known + "or a folder for C++, --servers or --language");
}

int write_starter_of_kind(const Command& command) {
  const std::filesystem::path& given = command.files.front();
  const targets::InputKind& kind = kind_to_start(given);
  if (kind.endings.starts_with('/'))
    return write_starter(command, given, starter_files(kind.starter, "", protocol_name_for(given)), "parley tour .");
  return write_starter(
      command, given.parent_path(), starter_files(kind.starter, kind.kit, name_for_file(given, kind)),
      "parley tour " + given.filename().string() + (given.extension() == ".qnt" ? " --invariant agreement" : ""));
}

int write_servers_starter(const Command& command) {
  const std::filesystem::path& given = command.files.front();
  return write_starter(
      command, given.filename() == "servers.json" ? given.parent_path() : given,
      starter_files(std::ranges::find(targets::input_kinds(), "--servers", &targets::InputKind::option)->starter, "",
                    ""),
      "parley attack servers.json --virtual-time");
}

}  // namespace

int run_new(const Command& command) {
  const std::string& language = command.own<targets::ForeignCommand>().language;
  if (language != "c++") return write_node_starter(command, language);
  const bool wants_servers =
      command.own<targets::ServersCommand>().writes_starter || command.files.front().filename() == "servers.json";
  return wants_servers ? write_servers_starter(command) : write_starter_of_kind(command);
}

int write_node_starter(const Command& command, const std::string& language) {
  const std::filesystem::path& folder = command.files.front();
  if (!kind_to_start(folder).endings.starts_with('/'))
    throw InputError(folder.string(), "",
                     "expected a folder with --language; for a protocol in this file, leave it out");
  const std::string options = " --workload broadcast --nemesis partition,kill";
  if (language == "go")
    return write_starter(command, folder, starter_files("go/broadcast", "kits/go/src/parley", ""),
                         "go build && parley attack --bin ./node" + options);
  if (language == "python")
    return write_starter(
        command, folder,
        {{"node.py", support::read_file(modules::installation().data / "examples/python/broadcast.py")},
         {"parley_node.py", support::read_file(modules::installation().data / "python/parley_node.py")}},
        "parley attack --bin ./node.py" + options);
  Command protocol = command;
  protocol.files = {folder / (protocol_name_for(folder) + ".rs")};
  return write_starter_of_kind(protocol);
}

}  // namespace parley::cli
