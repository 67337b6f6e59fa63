#include "deploy/fleet/fleet.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <fcntl.h>
#include <fmt/format.h>
#include <fstream>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>

#include "deploy/node/process_groups.hpp"
#include "experiment/result.hpp"
#include "net/cluster/shell_words.hpp"
#include "support/error.hpp"
#include "support/spawn.hpp"

namespace parley::deploy::hosts {
namespace {

constexpr std::chrono::milliseconds kPingPause{100};
constexpr std::chrono::seconds kSilenceAfterStop{7};  // an agent gives its nodes five to end

void launch(const std::vector<std::string>& words, Fleet::Member& member) {
  std::array<int, 2> to{};
  std::array<int, 2> from{};
  if (pipe2(to.data(), O_CLOEXEC) != 0 || pipe2(from.data(), O_CLOEXEC) != 0)
    throw EnvironmentError("cannot open a pipe to each host; raise the limit on open files");
  member.channel = std::make_unique<Channel>(from[0], to[1]);
  const int error = spawn_process(words, {to[0], from[1], member.errors.string()}, member.launcher);
  close(to[0]);
  close(from[1]);
  if (error == 0) return;
  throw EnvironmentError(fmt::format("cannot start {}: {}", words.front(), std::generic_category().message(error)));
}

// ssh and a shell say what went wrong last. mpirun adds a framed essay, whose first line is the cause only if there is
// nothing before it.
std::string complaint_in(const std::filesystem::path& errors, bool has_essay) {
  std::ifstream in(errors);
  std::string last;
  for (std::string line; std::getline(in, line);) {
    if (line.ends_with('\r')) line.pop_back();
    if (!line.starts_with("-----") && !line.empty()) last = line;
    if (!line.starts_with("-----") || !has_essay) continue;
    if (last.empty()) std::getline(in, last);
    break;
  }
  return last;
}

}  // namespace

Fleet::~Fleet() {
  for (Member& member : members_) {
    if (member.channel) member.channel->close_output();
    if (member.launcher > 0 && !member.is_ready) kill(member.launcher, SIGTERM);
  }
  const Clock::time_point limit = Clock::now() + std::chrono::seconds(5);
  for (Member& member : members_) {
    if (member.launcher <= 0) continue;
    while (waitpid(member.launcher, nullptr, WNOHANG) == 0) {
      if (Clock::now() > limit || member.is_silent) kill(member.launcher, SIGKILL);
      std::vector<pollfd> watched;
      member.channel->watch(watched);
      poll(watched.data(), watched.size(), 5);
      member.channel->exchange();
    }
  }
}

void Fleet::fail(std::size_t host, const std::string& why) const {
  throw EnvironmentError(fmt::format("host {}: {}", members_[host].host.label(), why));
}

bool Fleet::connect(const std::vector<Host>& all, const HostsCommand& given, const Bundle& bundle,
                    const std::filesystem::path& out) {
  raise_open_file_limit();
  bundle_ = &bundle;
  given_ = given;
  if (given_.folder.starts_with('~')) given_.folder.front() = '.';  // a host starts in its home folder
  for (const Host& host : all) {
    const std::filesystem::path errors = out / "hosts" / fmt::format("{}-{}.err", members_.size(), host.label());
    experiment::write_text(errors, "");
    members_.push_back({host, errors});
  }
  while (!std::ranges::all_of(members_, &Member::is_ready)) {
    if (stop_) return false;
    auto under_way =
        std::ranges::count_if(members_, [](const Member& one) { return one.channel && !one.is_logged_in; });
    for (Member& member : members_)
      if (!member.channel && Clock::now() >= next_login_ && under_way++ < logins_at_once_)
        launch(launch_command(member.host, given, bundle, out), member);
    pump();
  }
  bundle_ = nullptr;
  gzipped_.clear();
  check_code(bundle, given);
  for (Member& member : members_)
    if (member.host.name.empty()) member.host.address = member.host.listen = "127.0.0.1";
  return true;
}

void Fleet::check_code(const Bundle& bundle, const HostsCommand& given) {
  std::vector<std::string> names;
  for (const BundleFile& file : bundle)
    if (!members_.front().host.name.empty()) names.push_back(file.name);
  const std::vector<nlohmann::json> replies = ask_all(request::write(request::Describe{names}));
  for (std::size_t host = 0; host < size(); ++host) {
    members_[host].facts = replies[host];
    for (std::size_t at = 0; at < names.size(); ++at)
      if (replies[host].at("digests").at(at) != bundle[at].digest)
        fail(host,
             fmt::format("it runs another {} than this machine; remove {}/files there", bundle[at].name, given.folder));
  }
}

// Launchers that start together can hinder each other. An sshd with too many logins under way closes the next before
// it has greeted. Releases of ssh word that differently, so any failure of ssh itself counts unless its cause is known
// to last. Two of Open MPI 4's processes may both find that their shared folder is missing, and one then fails.
bool Fleet::retries_login(Member& member, int status) {
  constexpr int kMostRetries = 4;
  constexpr int kSshFailed = 255;
  constexpr std::array kLastingCauses{"Permission denied", "authentication failures", "Host key verification",
                                      "Could not resolve", "connect to host",         "Bad "};
  const std::string errors = read_bytes(member.errors);
  const auto was_said = [&](std::string_view words) { return errors.find(words) != std::string::npos; };
  const bool was_hindered = given_.launcher == "ssh"
                                ? status == kSshFailed && std::ranges::none_of(kLastingCauses, was_said)
                                : was_said("exchange_identification") || was_said("Connection closed by") ||
                                      was_said("orte_session_dir") || was_said("A call to mkdir was unable");
  if (member.is_logged_in || !was_hindered || ++member.refused_logins > kMostRetries) return false;
  kill(member.launcher, SIGKILL);
  waitpid(std::exchange(member.launcher, -1), nullptr, 0);
  member.channel.reset();
  experiment::write_text(member.errors, "");
  logins_at_once_ = std::max<std::ptrdiff_t>(1, logins_at_once_ - member.refused_logins);
  next_login_ = Clock::now() + member.refused_logins * 2 * kPingPause;
  return true;
}

std::vector<nlohmann::json> Fleet::ask(const std::vector<nlohmann::json>& requests) {
  for (std::size_t host = 0; host < size(); ++host) {
    members_[host].reply.reset();
    if (requests[host].is_null()) members_[host].reply.emplace();
    if (!requests[host].is_null()) members_[host].channel->send(requests[host]);
  }
  while (!std::ranges::all_of(members_, [](const Member& member) { return member.reply.has_value(); })) pump();
  std::vector<nlohmann::json> replies;
  replies.reserve(size());
  for (Member& member : members_) replies.push_back(std::move(*member.reply));
  return replies;
}

nlohmann::json Fleet::ask_one(std::size_t host, const nlohmann::json& request) {
  std::vector<nlohmann::json> requests(size());
  requests[host] = request;
  return ask(requests)[host];
}

void Fleet::pump() {
  const Clock::time_point now = Clock::now();
  const bool was_away = now - last_pump_ > kMaxSilence / 10;
  const bool pings = now >= next_ping_;
  if (pings) next_ping_ = now + kPingPause;
  last_pump_ = now;
  std::vector<pollfd> watched;
  for (Member& member : members_) {
    if (!member.channel) continue;
    if (was_away) member.channel->forgive_silence();
    if (pings && member.is_ready && !std::exchange(member.is_pinged, true))
      member.channel->send({{"ping", to_micros(Clock::now())}});
    member.channel->watch(watched);
  }
  poll(watched.data(), watched.size(), static_cast<int>((next_ping_ - now) / std::chrono::milliseconds(1)) + 1);
  for (std::size_t host = 0; host < size(); ++host) {
    if (!members_[host].channel) continue;
    for (const nlohmann::json& message : members_[host].channel->exchange()) receive(host, message);
    check_alive(host);
  }
}

void Fleet::synchronise() {
  constexpr int kRoundTrips = 4;
  for (int round = 0; round <= kRoundTrips; ++round) {
    next_ping_ = Clock::now();
    do pump();
    while (std::ranges::any_of(members_, &Member::is_pinged));
    for (Member& member : members_)
      if (round == 0) member.clock.clear();
  }
  triggers_.clear();
}

void Fleet::receive(std::size_t host, const nlohmann::json& message) {
  Member& member = members_[host];
  // As data, so that no shell reads it. The dot keeps `cd` from searching for it.
  if (message.contains("logged_in") && !std::exchange(member.is_logged_in, true))
    member.channel->send_bytes((std::filesystem::path(".") / given_.folder).string() + "\n");
  if (message.contains("wants") && bundle_ != nullptr) {
    const auto file = std::ranges::find(*bundle_, message["wants"].get<std::string>(), &BundleFile::digest);
    if (file == bundle_->end()) fail(host, "it asks for a file that is not of this program");
    const bool has_gzip = message.value("gzip", false);
    if (has_gzip && !gzipped_.contains(file->digest)) gzipped_[file->digest] = gzipped(file->bytes);
    const std::string& bytes = has_gzip ? gzipped_[file->digest] : file->bytes;
    member.channel->send(bytes.size());
    member.channel->send_bytes(bytes);
    member.shipped_bytes += bytes.size();
  }
  member.is_ready = member.is_ready || message.contains("agent_ready");
  if (!member.is_ready) return;
  if (message.contains("error")) fail(host, message["error"].get<std::string>());
  if (message.contains("trigger")) triggers_.emplace_back(host, message["trigger"]);
  if (message.contains("reply")) member.reply = message["reply"];
  if (message.contains("status")) member.status = message["status"];
  if (message.contains("pong")) {
    member.clock.add(message["pong"], message.at("clock"), to_micros(Clock::now()));
    member.is_pinged = false;
  }
}

void Fleet::check_alive(std::size_t host) {
  Member& member = members_[host];
  const bool awaits_login = !member.is_ready && !stop_;
  std::chrono::seconds patience = stop_ ? kSilenceAfterStop : kMaxSilence;
  if (awaits_login) patience = std::chrono::seconds(static_cast<std::int64_t>(given_.login_seconds));
  member.is_silent = !member.channel->is_closed() && member.channel->silence() > patience;
  if (member.is_silent)
    fail(host, fmt::format("no answer for {} seconds{}", patience.count(),
                           awaits_login ? "; --login-timeout waits longer" : ""));
  if (!member.channel->is_closed()) return;
  // The launcher may close its output before it has said why.
  siginfo_t ended{};
  for (const Clock::time_point limit = Clock::now() + std::chrono::seconds(2); Clock::now() < limit;) {
    waitid(P_PID, static_cast<id_t>(member.launcher), &ended, WEXITED | WNOHANG | WNOWAIT);
    if (ended.si_pid != 0) break;
    poll(nullptr, 0, 5);
  }
  if (retries_login(member, ended.si_status)) return;
  const std::string complaint = complaint_in(member.errors, given_.launcher == "mpirun");
  fail(host, fmt::format("{}{}{}", member.is_ready ? "the connection was lost" : "cannot start Parley there",
                         complaint.empty() ? "" : ": ", complaint));
}

}  // namespace parley::deploy::hosts
