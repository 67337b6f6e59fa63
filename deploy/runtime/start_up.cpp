#include "deploy/runtime/start_up.hpp"

#include <algorithm>

#include "net/tcp/random_seed.hpp"
#include "net/tcp/wal.hpp"
#include "protocols/core/copied_log.hpp"
#include "protocols/core/node_signals.hpp"

namespace parley::deploy {
namespace {

constexpr std::string_view kGuardFolders = "guard_folders";

// A log that is gone while something else of the process is there was lost. `is_fragile`: the protocol has no way to
// cope with that, so the mark beside the key counts too, which outlasts the disk.
void require_log(const NodeFiles& files, const tcp::VerifyKey& key, bool is_fragile) {
  const std::filesystem::path log = files.log_folder / "wal.log";
  if (files.log_folder.empty() || exists(log)) return;
  for (const std::filesystem::path& witness : files.witnesses)
    if (exists(witness)) throw tcp::lost_log(log, witness.filename());
  const std::filesystem::path mark = is_fragile ? mark_of_use(files.key, key) : "";
  if (!mark.empty()) throw tcp::lost_log(log, mark);
}

}  // namespace

void guard_folders(const modules::ProtocolModule& protocol, std::uint32_t n, std::uint64_t t,
                   nlohmann::json& parameters) {
  const auto guard = [&](const experiment::ParameterType& type, void*) {
    if (std::ranges::contains(type.names, kGuardFolders)) parameters.emplace(kGuardFolders, true);
  };
  protocol.configure({n, t, Topology(), guard});
}

nlohmann::json safe_value_of(const UnsafeParameter& parameter) {
  const nlohmann::json value = nlohmann::json::parse(parameter.safe_value, nullptr, false);
  return value.is_discarded() ? nlohmann::json(parameter.safe_value) : value;
}

std::vector<std::string> unsafe_settings(const tcp::Cluster& cluster, const ErasedConfig* config) {
  std::vector<std::string> settings;
  if (cluster.beyond_resilience) settings.emplace_back("beyond_resilience=true");
  if (config == nullptr) return settings;
  for (const UnsafeParameter& parameter : config->table().unsafe) {
    const std::string name(parameter.name);
    const bool is_given = cluster.parameters.contains(name);
    const bool is_unsafe = parameter.is_unsafe != nullptr
                               ? parameter.is_unsafe(config->value.get())
                               : is_given && cluster.parameters[name] != safe_value_of(parameter);
    if (is_unsafe) settings.push_back(name + "=" + (is_given ? cluster.parameters[name].dump() : "default"));
  }
  std::sort(settings.begin() + (cluster.beyond_resilience ? 1 : 0), settings.end());
  return settings;
}

StartUp::StartUp(const tcp::Cluster& cluster, std::uint32_t id, const ProtocolFacts& facts,
                 const nlohmann::json& experiment, const NodeFiles& files)
    : first_start_(cluster, id, files.key, files.log_folder) {
  const nlohmann::json parameters = experiment.value("parameters", nlohmann::json::object());
  const bool is_server = id < cluster.node_count;
  const bool knows_folders = parameters.contains(kGuardFolders);
  // Among Byzantine faults, a server that forgets is one more.
  if (facts.has_durable)
    require_log(files, cluster.keys[id], is_server && !knows_folders && !facts.tolerates_byzantine);
  if (files.has_parent) first_start_.confirm();
  if (!is_server || !knows_folders) return;
  warning_ = first_start_.void_read_only_marks(cluster, id);
  is_guarded_ = parameters.at(kGuardFolders) == true;
}

// Not from --seed, which must not repeat a folder's id.
std::vector<std::uint64_t> StartUp::first_choices(const tcp::LogOpening& log) {
  const bool is_new = first_start_.is_confirmed();
  if (!is_guarded_) return {};
  if (log.is_copy) return {kCopiedLogLabel, tcp::random_seed()};
  return {choice_of_folder(tcp::random_seed(), is_new)};
}

bool StartUp::may_fire(std::string_view timer) {
  return !timer.starts_with(kFirstStartTimer) || first_start_.is_confirmed();
}

NodeWatch::NodeWatch(const tcp::Cluster& cluster, std::uint32_t id, std::vector<std::string> unsafe_settings,
                     std::string founding_command)
    : id_(id), addresses_(cluster.addresses), founding_command_(std::move(founding_command)) {
  const std::string address = id < cluster.node_count ? tcp::to_text(cluster.addresses[id]) : "a client";
  opening_.push_back({tcp::EventLevel::kInfo,
                      "started",
                      {{"cluster", cluster.id}, {"protocol", cluster.protocol}, {"address", address}}});
  for (std::string& setting : unsafe_settings)
    opening_.push_back({tcp::EventLevel::kWarning,
                        "unsafe_override",
                        {{"setting", std::move(setting)},
                         {"do", "remove it from the cluster file: it voids the protocol's guarantees"}}});
}

std::vector<tcp::NodeEvent> NodeWatch::with_events_of(const tcp::LogOpening& log, std::vector<tcp::NodeEvent> events) {
  const auto warn = [&](const char* name, const char* advice) {
    events.push_back({tcp::EventLevel::kWarning, name, {{"do", advice}}});
  };
  if (log.is_empty)
    warn("empty_log",
         "no action is needed for a new process; any other has lost its promises, which only some protocols "
         "tolerate: docs/deploy.md, A lost log");
  if (log.is_copy && !log.is_empty)
    warn("copied_log",
         "no action is needed if the process was moved; one from a backup has lost its later promises, which only "
         "some protocols tolerate: docs/deploy.md, A lost log");
  if (log.cut_bytes > 0) events.push_back({tcp::EventLevel::kWarning, "torn_tail", {{"bytes", log.cut_bytes}}});
  return events;
}

std::vector<tcp::NodeEvent> NodeWatch::look(tcp::NodeMetrics now) {
  std::vector<tcp::NodeEvent> events = tcp::events_between(seen_, now, id_);
  for (tcp::NodeEvent& event : events) {
    const std::size_t peer = event.fields.value("peer", addresses_.size());
    if (event.name == "peer_down" && peer < addresses_.size() && !addresses_[peer].host.empty())
      event.fields["address"] = tcp::to_text(addresses_[peer]);
    if (event.name == "not_founded" && !founding_command_.empty()) event.fields["command"] = founding_command_;
  }
  seen_ = std::move(now);
  return events;
}

}  // namespace parley::deploy
