#include "targets/servers/cluster_process.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "modules/installation.hpp"
#include "support/child_channel.hpp"
#include "support/error.hpp"
#include "support/spawn.hpp"
#include "tracer/unmodelled.hpp"

namespace parley::servers {
namespace {

// The entries of the machine's temporary folder that the description or PATH mentions.
std::set<std::string> mentioned_temporaries(const Description& description) {
  const std::string prefix = std::string(P_tmpdir) + '/';
  std::string text;
  for (const Words& command : description.commands()) text += fmt::format("{}\n", fmt::join(command, "\n"));
  for (const auto* texts : {&description.environment, &description.upgraded_environment})
    for (const auto& [name, value] : *texts) text += value + '\n';
  for (const NodeDescription& node : description.variants())
    for (const auto& [name, contents] : node.files) text += contents + '\n';
  std::set<std::string> names;
  for (std::size_t at = 0; (at = text.find(prefix, at)) != std::string::npos;) {
    at += prefix.size();
    names.insert(text.substr(at, text.find_first_of("/:\n\"'", at) - at));
  }
  for (const char* name : {"", ".", ".."}) names.erase(name);
  return names;
}

}  // namespace

int spawn_with_socket(const Words& words, pid_t& pid) {
  std::array<int, 2> ends{-1, -1};
  const int error = socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) == 0
                        ? spawn_process(words, {ends[1]}, pid)
                        : errno;
  close(ends[1]);
  if (error == 0) return ends[0];
  close(ends[0]);
  throw EnvironmentError("cannot start " + words[0] + ": " + std::generic_category().message(error));
}

double reap_child(pid_t pid) {
  rusage usage{};
  TEMP_FAILURE_RETRY(wait4(pid, nullptr, 0, &usage));
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

ClusterProcess::ClusterProcess(const Description& description, bool is_virtual, const Plan& plan) {
  const std::filesystem::path tracer = modules::installation().modules / "parley-tracer";
  if (!exists(tracer)) throw EnvironmentError("--servers needs a Parley built with libseccomp");
  if (is_virtual && !kHasVirtualTime) throw EnvironmentError("--virtual-time needs x86-64; leave it out");
  const Words words{tracer,
                    "--cluster",
                    is_virtual ? "virtual" : "real",
                    std::to_string(description.nodes.size()),
                    std::to_string(plan.seed),
                    description.folder(),
                    modules::installation().data / "python",
                    std::to_string(static_cast<int>(plan.edition)),
                    std::to_string(plan.date.value_or(foreign::kFirstEditionDate))};
  socket_ = spawn_with_socket(words, pid_);
  for (const std::string& name : mentioned_temporaries(description))
    foreign::Frame<Order>{Order::kShow, 0, 0, name}.append_to(orders_);
  if (description.reads_assertions) order(Order::kReadAssertions, 0);
}

void ClusterProcess::order(Order kind, std::uint32_t host, std::int64_t value, const Words& items) {
  foreign::Frame<Order> frame{kind, host, value};
  for (const std::string& item : items) frame.text.append(item) += '\0';
  frame.append_to(orders_);
}

void ClusterProcess::feed(std::uint32_t program, std::string text) {
  foreign::Frame<Order>{Order::kFeed, 0, program, std::move(text)}.append_to(orders_);
}

std::vector<foreign::Frame<Report>> ClusterProcess::exchange(Order kind, Time time, const std::atomic<bool>& stop) {
  order(kind, 0, time);
  send_to_child(socket_, std::exchange(orders_, {}));
  std::vector<foreign::Frame<Report>> reports;
  std::string received;
  while (!stop && (reports.empty() || reports.back().kind < Report::kStopped)) {
    const Received got = receive_from_child(socket_, received, [&](double seconds) { return !stop && seconds < 300; });
    // Ctrl-C also ends a tracer that has not yet left our process group, perhaps before `stop` is set.
    if (got == Received::kEnd) poll(nullptr, 0, 100);
    const std::string why = got == Received::kEnd ? "ended unexpectedly" : "made no progress for five minutes";
    if (got != Received::kBytes && !stop) reports.push_back({Report::kUnmodelled, 0, 0, "the tracer " + why});
    std::string_view rest = received;
    while (auto report = foreign::Frame<Report>::take_from(rest)) reports.push_back(*std::move(report));
    received.erase(0, received.size() - rest.size());
  }
  if (!reports.empty() && reports.back().kind == Report::kRefused) throw EnvironmentError(reports.back().text);
  return reports;
}

double ClusterProcess::end() {
  if (socket_ < 0) return 0;
  close(std::exchange(socket_, -1));
  return reap_child(pid_);
}

}  // namespace parley::servers
