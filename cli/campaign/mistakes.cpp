#include "cli/campaign/mistakes.hpp"

#include <fmt/format.h>
#include <fstream>
#include <unistd.h>

#include "experiment/modules/installation.hpp"
#include "net/cluster/shell_words.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"

namespace parley::cli {
namespace {

struct FileKind {
  std::string_view name;
  std::string_view command;                // with {} for the file
  std::vector<std::string_view> takers{};  // the verbs that take it as their plain argument
};

std::optional<FileKind> kind_of_file(const std::filesystem::path& file) {
  std::error_code error;
  if (is_regular_file(file / "experiment.json", error))
    return FileKind{"a protocol's folder", "attack {0}/experiment.json --source {0}", {"test", "report", "new"}};
  if (!is_regular_file(file, error)) return std::nullopt;
  std::string start(std::size_t{1} << 16, '\0');
  std::ifstream(file).read(start.data(), static_cast<std::streamsize>(start.size()));
  const auto has = [&](std::string_view key) { return start.find(fmt::format("\"{}\"", key)) != std::string::npos; };
  const std::string extension = file.extension();
  if (extension == ".scenario") return FileKind{"a scenario", "test {}", {"test"}};
  if (extension == ".edn") return FileKind{"a history", "check {}", {"check"}};
  if (extension == ".ta" || extension == ".eta" || extension == ".pyv" || extension == ".tla")
    return FileKind{"a model", "verify {}", {"verify", "synthesize"}};
  if (start.starts_with("#!") || start.starts_with("\177ELF")) return FileKind{"a program", "attack --bin {}"};
  if (has("parley_trace"))
    return FileKind{"a trace", "replay {}", {"replay", "conform", "export", "attack", "explore", "simulate", "check"}};
  if (has("parley_servers")) return FileKind{"a run of servers", "replay {} --servers FILE", {"replay", "test"}};
  if (extension != ".json") return std::nullopt;
  if (has("protocol") && has("n") && !has("experiment"))
    return FileKind{"an experiment",
                    "attack {}",
                    {"attack", "explore", "simulate", "tour", "up", "load", "gateway", "report", "conform"}};
  if (has("start") && has("client")) return FileKind{"a description of servers", "attack --servers {}"};
  return std::nullopt;
}

struct ProtocolFault {
  std::string_view name;
  std::string_view setting = {};
  std::string_view instead = {};  // given: it is refused. With neither, every campaign has it
};

constexpr std::string_view kByStrategy = "faulty processes do that; see attack/faulty and attack/strategies";
constexpr std::string_view kOnlyServers = "it needs --servers, since a protocol has no sockets or disks";
constexpr std::array kProtocolFaults{
    ProtocolFault{"loss", "attack/loss=true"},
    ProtocolFault{"duplicate", "attack/duplication=true"},
    ProtocolFault{"kill", "attack/crashes=3"},
    ProtocolFault{"kill-one", "attack/crashes=1"},
    ProtocolFault{"clock", "attack/clock_drift=true"},
    ProtocolFault{"reorder", "network/fifo=false"},
    ProtocolFault{"delay"},
    ProtocolFault{"pause"},
    ProtocolFault{"freeze"},
    ProtocolFault{"partition"},
    ProtocolFault{"majorities-ring"},
    ProtocolFault{"power", {}, "use kill, after which a process has only what it has persisted"},
    ProtocolFault{"twins", {}, kByStrategy},
    ProtocolFault{"mutate", {}, kByStrategy},
    ProtocolFault{"reset", {}, kOnlyServers},
    ProtocolFault{"slow-disk", {}, kOnlyServers},
    ProtocolFault{"boot", {}, kOnlyServers},
    ProtocolFault{"none", {}, "the option adds to the experiment's faults; use --set attack/faulty=0, or simulate"}};

bool has_restarts(const Command& command) {
  if (command.files.empty() || !is_regular_file(command.files.front())) return false;
  const auto document = nlohmann::json::parse(std::ifstream(command.files.front()), nullptr, false);
  const auto place = "/attack/crashes"_json_pointer;
  return document.contains(place) && document[place] != 0;
}

}  // namespace

std::string advice_on_file(const Command& command, const std::filesystem::path& file) {
  const std::optional<FileKind> kind = kind_of_file(file);
  if (!kind) return {};
  const bool is_argument = std::ranges::count(command.files, file) > 0;
  // Of the files that options name, only that of --servers is likely to be confused.
  if (is_argument ? std::ranges::count(kind->takers, command.verb) > 0
                  : command.verb != "attack" || !command.files.empty() || !command.from.empty() || kind->takers.empty())
    return {};
  return fmt::format("; it looks like {}, so try: parley {}", kind->name,
                     fmt::format(fmt::runtime(kind->command), shell_line({file})));
}

std::filesystem::path example_or_file(const std::filesystem::path& word) {
  std::error_code error;
  if (word.has_parent_path() || word.has_extension() || exists(word, error)) return word;
  const std::filesystem::path example = installation().data / "examples" / (word.string() + ".json");
  return exists(example, error) ? example : word;
}

std::vector<std::string> settings_of_nemesis(const std::vector<std::string>& faults, const Command& command) {
  std::vector<std::string> settings;
  for (const std::string& name : faults) {
    const auto* const fault = std::ranges::find(kProtocolFaults, name, &ProtocolFault::name);
    if (fault == kProtocolFaults.end())
      throw InputError("command line", "--nemesis",
                       "expected loss, duplicate, kill, kill-one, clock or reorder for a protocol, found " + name);
    if (!fault->instead.empty())
      throw InputError("command line", "--nemesis", fmt::format("a protocol takes no {}: {}", name, fault->instead));
    if (fault->setting.empty()) {
      complain(
          fmt::format("--nemesis {} adds nothing: a campaign holds messages back as long as the experiment "
                      "allows, and with --nemesis loss it drops them",
                      name));
    } else if (!name.starts_with("kill") || !has_restarts(command)) {
      settings.emplace_back(fault->setting);
    }
  }
  return settings;
}

void warn_of_stray_word(const std::string& word, const std::set<std::string>& options) {
  const std::string bare = word.substr(std::min(word.find_first_not_of("-,"), word.size()));
  const std::string name = bare.substr(0, bare.find_first_of("=,"));
  if (std::ranges::count(kProtocolFaults, name, &ProtocolFault::name) > 0) {
    complain(
        fmt::format("warning: {} is not injected as a fault, but goes to the program; separate the faults of "
                    "--nemesis with commas alone, or pass it with --arg",
                    word));
  } else if (options.contains(name)) {
    complain(
        fmt::format("warning: {} is not taken as the option --{}, but goes to the program; if that is right, pass "
                    "it with --arg",
                    word, name));
  }
}

}  // namespace parley::cli
