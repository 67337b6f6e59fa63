#include "targets/protocol/nemesis.hpp"

#include <fstream>
#include <sstream>

#include "experiment/settings.hpp"
#include "support/check.hpp"
#include "support/error.hpp"
#include "support/streams.hpp"
#include "support/text_file.hpp"

namespace parley::targets {
namespace {

// Settings are separated by spaces. A search without any always has the fault.
struct ProtocolFault {
  std::string_view name;
  std::string_view attack = {};
  std::string_view explore = {};
  std::string_view planned = {};  // for simulated and real runs
  std::string_view instead = {};  // why those cannot have it
  bool is_searched = true;
};

constexpr std::string_view kOneRestart = R"(faults/crashes=[{"process":0,"at_tick":1,"restart_at_tick":50}])";
constexpr std::string_view kSearchedRestart = "explore/crashes=1 explore/restarts=1 explore/faulty=auto";
constexpr std::string_view kOnePause = R"(faults/pauses=[{"process":0,"from_tick":1,"until_tick":50}])";
constexpr std::string_view kByGroups = "name its groups and times in network/partitions";
constexpr std::string_view kByStrategy = "faulty processes do that; see attack/faulty and attack/strategies";
constexpr std::string_view kOnlyServers = "it needs --servers, since a protocol has no sockets or disks";
constexpr std::string_view kUnevenDelays =
    R"(network/fifo=false network/scheduler=events network/latency={"type":"uniform","min":1,"max":10})";
constexpr ProtocolFault kProtocolFaults[] = {
    {"loss", "attack/loss=true", "explore/losses=1", "network/loss=0.05"},
    {"duplicate", "attack/duplication=true", "explore/duplications=1", "network/duplication=0.05"},
    {"kill", "attack/crashes=3", kSearchedRestart, kOneRestart},
    {"kill-one", "attack/crashes=1", kSearchedRestart, kOneRestart},
    {"clock", "attack/clock_drift=true", "explore/clock_drift=0.1", "", "only attack and explore let clocks drift"},
    {"reorder", "network/fifo=false", "network/fifo=false", kUnevenDelays},
    {"delay", "", "", kUnevenDelays.substr(kUnevenDelays.find(' '))},
    {"pause", "", "", kOnePause},
    {"freeze", "", "", kOnePause},
    {"partition", "", "", "", kByGroups},
    {"majorities-ring", "", "", "", kByGroups},
    {"power", "", "", "", "use kill, after which a process has only what it has persisted", false},
    {"twins", "", "", "", kByStrategy, false},
    {"mutate", "", "", "", kByStrategy, false},
    {"reset", "", "", "", kOnlyServers, false},
    {"slow-disk", "", "", "", kOnlyServers, false},
    {"boot", "", "", "", kOnlyServers, false},
    {"none", "", "", "", "the option adds to the experiment's faults; use --set attack/faulty=0, or simulate", false}};

// Which settings of a fault a verb reads.
struct FaultsOfVerb {
  std::string_view verb;
  bool attacks;
  bool explores;
  bool plans;
  bool shapes_links;  // of real nodes
};
constexpr FaultsOfVerb kFaultsOfVerbs[] = {
    {"attack", true, false, false, false}, {"explore", false, true, false, false},
    {"tour", true, true, true, true},      {"up", false, false, true, true},
    {"load", false, false, true, true},    {"simulate", false, false, true, false}};

std::string settings_of_fault(const std::string& name, const std::string& verb) {
  const FaultsOfVerb* const reads = std::ranges::find(kFaultsOfVerbs, verb, &FaultsOfVerb::verb);
  check(reads != std::end(kFaultsOfVerbs), "each verb with --nemesis has a row");
  const ProtocolFault* const fault = std::ranges::find(kProtocolFaults, name, &ProtocolFault::name);
  if (fault == std::end(kProtocolFaults))
    throw InputError("command line", "--nemesis",
                     "expected loss, duplicate, kill, kill-one, clock, reorder, delay or pause, found " + name);
  const bool plans = reads->plans;
  if (!fault->is_searched || (plans && fault->planned.empty()))
    throw InputError("command line", "--nemesis",
                     fmt::format("under {}, a protocol takes no {}: {}", verb, name, fault->instead));
  if (!plans && fault->attack.empty())
    support::complain("--nemesis " + name +
                      " adds nothing: a search holds messages back as long as the experiment allows, " +
                      "and with --nemesis loss it drops them");
  const bool shapes = reads->shapes_links && fault->planned.find("network/") != std::string_view::npos;
  return fmt::format("{} {} {} {}", reads->attacks ? fault->attack : "", reads->explores ? fault->explore : "",
                     plans ? fault->planned : "", shapes ? "deploy/shape=true" : "");
}

}  // namespace

void add_faults_of_nemesis(const std::vector<std::string>& faults, Command& command) {
  std::ostringstream text;
  if (!faults.empty() && !command.files.empty() && is_regular_file(command.files.front()))
    text << std::ifstream(command.files.front()).rdbuf();
  const nlohmann::json own = nlohmann::json::parse(support::normalize_text(std::move(text).str()), nullptr, false);
  std::vector<std::string> added;
  for (const std::string& name : faults) {
    std::istringstream settings(settings_of_fault(name, command.verb));
    for (std::string setting; settings >> setting;) {
      const nlohmann::json::json_pointer place("/" + experiment::path_of_setting(setting));
      const nlohmann::json amount = own.contains(place) ? own[place] : nlohmann::json();
      const bool has_own_amount =
          amount.is_number() ? amount != 0 || setting.ends_with("auto") : amount.is_structured() && !amount.empty();
      if (!has_own_amount) added.push_back(setting);
      if (amount.contains("type") && amount["type"] == "constant")
        support::complain("warning: --nemesis " + name + " adds no uneven delays, since network/latency is constant");
    }
  }
  command.settings.insert(command.settings.begin(), added.begin(), added.end());
}

bool is_name_of_fault(std::string_view word) {
  return std::ranges::count(kProtocolFaults, word, &ProtocolFault::name) > 0;
}

}  // namespace parley::targets
