#include "targets/servers/workload_process.hpp"

#include <csignal>
#include <sys/socket.h>
#include <unistd.h>

#include "modules/installation.hpp"
#include "support/child_channel.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"
#include "targets/servers/cluster_process.hpp"

namespace parley::servers {

// The order of a set must repeat, and PYTHONOPTIMIZE would remove the assertions of checks.
WorkloadProcess::WorkloadProcess(std::filesystem::path file, const std::atomic<bool>& stop)
    : file_(std::move(file)), stop_(stop) {
  constexpr const char* kStart = "import sys; sys.path.insert(0, sys.argv[1]); import parley_workload as w; w.serve()";
  socket_ = spawn_with_socket(
      {"env", "PYTHONHASHSEED=0", "PYTHONOPTIMIZE=", "PYTHONSAFEPATH=1", variable_or("PARLEY_PYTHON", "python3"), "-B",
       "-c", kStart, modules::installation().data / "python", file_},
      pid_);
}

double WorkloadProcess::end() {
  if (socket_ < 0) return 0;
  kill(pid_, SIGKILL);
  close(std::exchange(socket_, -1));
  return reap_child(pid_);
}

std::string WorkloadProcess::read_line() {
  constexpr int kPatienceSeconds = 300;
  constexpr int kSecondsAfterStop = 10;
  std::string line;
  const auto keeps_waiting = [&](double seconds) {
    const int most = stop_ ? kSecondsAfterStop : kPatienceSeconds;
    if (seconds < most) return true;
    throw EnvironmentError(file_.string() + ": a function has not returned for " + std::to_string(most) + " s");
  };
  while (!line.ends_with('\n'))
    if (receive_from_child(socket_, line, keeps_waiting) == Received::kEnd)
      throw EnvironmentError(file_.string() + ": its Python process has ended");
  return line;
}

nlohmann::json WorkloadProcess::call(const nlohmann::json& request) {
  send_to_child(socket_, support::write_json(request) + '\n');
  nlohmann::json answer = support::parse_json(read_line(), file_.string());
  if (answer.contains("error")) throw EnvironmentError(answer["error"].get<std::string>());
  return std::move(answer["result"]);
}

}  // namespace parley::servers
