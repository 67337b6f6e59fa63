// `member`: the membership of a running Raft cluster, and the keys in a cluster file.
#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <fmt/format.h>
#include <map>

#include "deploy/cluster/cluster_command.hpp"
#include "deploy/cluster/cluster_experiment.hpp"
#include "deploy/runtime/first_start.hpp"
#include "deploy/store/keys.hpp"
#include "deploy/store/member_requests.hpp"
#include "deploy/store/store_cluster.hpp"
#include "deploy/store/store_command.hpp"
#include "protocols/consensus/raft/member_registers.hpp"
#include "support/error.hpp"
#include "targets/protocol/verbs.hpp"

namespace parley::targets {
namespace {

using raft::MemberRole;

// An unanswered change must not be sent again by a later run, so the session's log does not outlive this one.
class SessionFolder {
 public:
  SessionFolder() : path_(std::filesystem::temp_directory_path() / "parley-member-XXXXXX") {
    if (::mkdtemp(path_.data()) == nullptr) throw EnvironmentError("cannot make " + path_ + "; set TMPDIR");
  }
  ~SessionFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  SessionFolder(const SessionFolder&) = delete;
  SessionFolder& operator=(const SessionFolder&) = delete;

  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

void require_membership(const Command& command, const tcp::Cluster& cluster) {
  if (cluster.protocol != "raft")
    throw InputError(cluster.file, "/protocol", "expected raft; other protocols have fixed members, see replace-key");
  if (!command.own<deploy::StoreCommand>().first)
    throw InputError("command line", "--id", "expected the client process to act as; no gateway may be using it");
}

VerbResult change_members(const VerbCall& call, const tcp::Cluster& cluster, std::optional<raft::MemberChange> change) {
  constexpr double kDefaultSeconds = 60;
  Command command = call.command;
  require_membership(command, cluster);
  const SessionFolder folder;
  command.files.clear();
  command.out = folder.path();
  command.own<deploy::StoreCommand>().sessions = 1;
  deploy::StoreCluster store(command, call.stop);
  const std::size_t longest = raft::member_register({static_cast<std::uint32_t>(cluster.node_count - 1)}).size();
  if (store.text_bytes() < longest)
    throw InputError(cluster.file, "/parameters/text_bytes", fmt::format("expected at least {}", longest));
  deploy::MemberRequests requests(store, change);
  store.run(command.timeout_seconds > 0 ? 0 : kDefaultSeconds);
  if (!store.failure().empty()) throw EnvironmentError(store.failure());
  if (!requests.refusal().empty()) throw InputError("command line", "member", requests.refusal());
  VerbResult result;
  if (!requests.is_done()) {
    const char* const note = requests.has_report()
                                 ? "not confirmed, and it may yet take effect; a change needs a majority "
                                   "of the new voters, and a new voter must have caught up"
                                 : "no answer; check that a majority of the voters runs";
    result.verdicts.push_back({"answers", Verdict::kUnknown, 0, note});
    return result;
  }
  for (std::size_t server = 0; server < cluster.node_count; ++server) {
    const std::string_view role = raft::name_of(requests.role_of(server));
    result.facts[fmt::format("server_{}", server)] = role;
    std::string line = fmt::format("{} {} {}", server, tcp::to_text(cluster.addresses[server]), role);
    if (!change) {
      std::string health = requests.is_healthy(server) ? "healthy" : "unhealthy";
      if (requests.role_of(server) == MemberRole::kNone) health = "-";
      result.facts[fmt::format("health_{}", server)] = health;
      line += " " + health;
    }
    call.tell("{}\n", line);
  }
  return result;
}

std::uint32_t read_process(const std::string& word, std::size_t count, const std::string& action) {
  std::uint32_t process = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), process);
  if (error != std::errc() || end != word.data() + word.size() || process >= count)
    throw InputError("command line", action, fmt::format("expected a number from 0 to {}, found {}", count - 1, word));
  return process;
}

VerbResult confirm_founder(const VerbCall& call, const tcp::Cluster& cluster, std::uint32_t server) {
  if (!deploy::guarded_experiment_of(cluster).parameters().has("guard_folders"))
    throw InputError(cluster.file, "/protocol", "expected raft; other protocols need no founding");
  deploy::confirm_first_start(call.command.out, server);
  call.tell("server {} counts as new, unless it has heard of a cluster; a majority of new voters founds one\n", server);
  return {};
}

VerbResult run_action(const VerbCall& call) {
  const Command& command = call.command;
  const std::vector<std::string> words(command.files.begin(), command.files.end());
  const auto is = [&](std::string_view action, std::size_t arguments) {
    return words.size() == arguments + 1 && words.front() == action;
  };
  const deploy::ClusterCommand& given = command.own<deploy::ClusterCommand>();
  const tcp::Cluster cluster = tcp::read_cluster(given.cluster.string());
  if (is("list", 0)) return change_members(call, cluster, std::nullopt);
  for (const auto& [action, role] : std::map<std::string, MemberRole>{
           {"add", MemberRole::kLearner}, {"promote", MemberRole::kVoter}, {"remove", MemberRole::kNone}}) {
    if (!is(action, 1)) continue;
    const ProcessId server{read_process(words[1], cluster.node_count, action)};
    return change_members(call, cluster, raft::MemberChange{server, role});
  }
  if (is("found", 1)) return confirm_founder(call, cluster, read_process(words[1], cluster.node_count, words[0]));
  if (is("deal-coin", 0)) {
    const std::uint32_t threshold = deploy::deal_coin(given.cluster);
    call.tell("a coin needs {} of {} shares; copy {} to every host before any process starts\n", threshold,
              tcp::read_cluster(cluster.file).coin.size(), cluster.file);
    return {};
  }
  if (is("replace-key", 2)) {
    deploy::replace_key(given.cluster, read_process(words[1], cluster.size(), words[0]), words[2]);
  } else if (is("revoke-keys", 1)) {
    deploy::revoke_keys(given.cluster, read_process(words[1], cluster.size(), words[0]));
    call.tell(
        "first check that every replica has passed a checkpoint since the key was replaced; otherwise the store "
        "stops until the earlier file is restored\n");
  } else {
    throw InputError("command line", "member",
                     "expected list, add SERVER, promote SERVER, remove SERVER, replace-key PROCESS PUBLIC_KEY, "
                     "revoke-keys PROCESS, deal-coin or found SERVER");
  }
  call.tell("copy {} to every host, and restart the processes one at a time\n", cluster.file);
  return {};
}

}  // namespace

VerbOutcome manage_members(const VerbCall& call) {
  VerbResult result = run_action(call);
  result.verb = call.command.verb;
  result.file = call.command.own<deploy::ClusterCommand>().cluster.string();
  return result.verdicts.empty() ? told(result) : VerbOutcome{result};
}

}  // namespace parley::targets
