#include "targets/servers/workload_process.hpp"

#include <csignal>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "experiment/modules/installation.hpp"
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
       "-c", kStart, cli::installation().data / "python", file_},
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
  std::array<char, 4096> buffer{};
  for (int seconds = 0; !line.ends_with('\n');) {
    if (pollfd answer{socket_, POLLIN, 0}; poll(&answer, 1, 1000) <= 0) {
      if (++seconds < (stop_ ? kSecondsAfterStop : kPatienceSeconds)) continue;
      throw EnvironmentError(file_.string() + ": a function has not returned for " + std::to_string(seconds) + " s");
    }
    const ssize_t got = read(socket_, buffer.data(), buffer.size());
    if (got <= 0) throw EnvironmentError(file_.string() + ": its Python process has ended");
    line.append(buffer.data(), static_cast<std::size_t>(got));
  }
  return line;
}

nlohmann::json WorkloadProcess::call(const nlohmann::json& request) {
  for (std::string rest = faults::write_json(request) + '\n'; !rest.empty();)  // after an error, the read fails too
    rest.erase(0, static_cast<std::size_t>(TEMP_FAILURE_RETRY(send(socket_, rest.data(), rest.size(), MSG_NOSIGNAL))));
  nlohmann::json answer = faults::parse_json(read_line(), file_.string());
  if (answer.contains("error")) throw EnvironmentError(answer["error"].get<std::string>());
  return std::move(answer["result"]);
}

}  // namespace parley::servers
