#include "net/cluster/namespaces.hpp"

#include <csignal>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/wait.h>
#include <unistd.h>

#include "support/error.hpp"
#include "support/spawn.hpp"

namespace parley::cluster {
namespace {

// The exit status; 127 where the program does not exist. What it has to say goes to standard error.
int run_program(const std::vector<std::string>& words) {
  pid_t pid = -1;
  if (spawn_process(words, {}, pid) != 0) return 127;
  int status = 0;
  while (waitpid(pid, &status, 0) == -1 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

void demand(const std::vector<std::string>& words) {
  const int status = run_program(words);
  if (status != 0)
    throw EnvironmentError(
        fmt::format("`{}` ended with status {}: --netns needs root, iproute2, and a kernel with "
                    "network namespaces, veth and bridges",
                    fmt::join(words, " "), status));
}

// Where `ip` has it.
std::filesystem::path file_of(const std::string& name) {
  return "/var/run/netns/" + name;
}

void remove_one(const std::string& name) {
  run_program({"ip", "netns", "del", name});
}

// The bridge's namespace, the first that was made and the last that goes, tells whose the others are.
void remove_left_behind() {
  std::error_code error;
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(file_of({}), error))
    names.push_back(entry.path().filename().string());
  for (const std::string& bridge : names) {
    if (!support::is_left_behind(file_of(bridge))) continue;
    for (const std::string& name : names)
      if (name.starts_with(bridge + "-")) remove_one(name);
    remove_one(bridge);
  }
}

constexpr std::uint32_t kMostNamespaces = 60'000;  // addresses of 10.77.0.0/16

}  // namespace

Namespaces::Namespaces(std::uint32_t count)
    : prefix_(fmt::format("{}{}", support::kOwnedName, getpid())), count_(count) {
  if (count > kMostNamespaces)
    throw EnvironmentError(fmt::format("--netns takes at most {} processes, found {}", kMostNamespaces, count));
  if (geteuid() != 0) throw EnvironmentError("--netns makes network namespaces: run it as root, or leave it out");
  remove_left_behind();
  demand({"ip", "netns", "add", prefix_});
  try {
    lock_.emplace(file_of(prefix_), prefix_ + " is in use");
    demand({"ip", "-n", prefix_, "link", "add", "bridge0", "type", "bridge"});
    demand({"ip", "-n", prefix_, "link", "set", "bridge0", "up"});
    for (std::uint32_t index = 0; index < count_; ++index) join(index);
  } catch (const EnvironmentError&) {
    remove();
    throw;
  }
}

Namespaces::~Namespaces() {
  remove();
}

std::vector<std::string> Namespaces::enter(std::uint32_t index) const {
  return {"ip", "netns", "exec", name(index)};
}

std::string Namespaces::host(std::uint32_t index) const {
  return fmt::format("10.77.{}.{}", (index + 1) / 256, (index + 1) % 256);
}

std::string Namespaces::name(std::uint32_t index) const {
  return fmt::format("{}-{}", prefix_, index);
}

void Namespaces::join(std::uint32_t index) {
  const std::string own = name(index);
  const std::string port = fmt::format("port{}", index);
  demand({"ip", "netns", "add", own});
  ++made_;
  demand({"ip", "-n", prefix_, "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", own});
  demand({"ip", "-n", prefix_, "link", "set", port, "master", "bridge0", "up"});
  demand({"ip", "-n", own, "addr", "add", host(index) + "/16", "dev", "eth0"});
  demand({"ip", "-n", own, "link", "set", "eth0", "up"});
  demand({"ip", "-n", own, "link", "set", "lo", "up"});
}

// Their links go with them.
void Namespaces::remove() {
  for (std::uint32_t index = 0; index < made_; ++index) remove_one(name(index));
  remove_one(prefix_);
  made_ = 0;
}

}  // namespace parley::cluster
