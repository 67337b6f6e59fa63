#include "net/foreign/node_process.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "net/foreign/json_scan.hpp"
#include "support/error.hpp"
#include "support/spawn.hpp"
#include "support/text_file.hpp"

namespace parley::foreign {
namespace {

constexpr std::size_t kMaxLineMib = 8;
constexpr std::uintmax_t kMaxLogBytes = 16 << 20;
constexpr std::size_t kErrorTailBytes = 64 << 10;  // enough for the stacks after a crash
constexpr std::size_t kLoggedTailBytes = 8192;

std::vector<std::string> environment_for(const Program& program, const std::filesystem::path& data) {
  std::vector<std::string> variables{"PYTHONPATH=" + program.python_modules.string(), "PYTHONDONTWRITEBYTECODE=1"};
  // Python's sets of strings iterate in an order that depends on this seed.
  variables.push_back(data.empty() ? "PYTHONHASHSEED=0" : "PARLEY_DATA=" + data.string());
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string variable = *entry;
    if (variable.starts_with("PYTHONPATH=")) {
      if (!variable.ends_with('=')) variables.front() = variable + ":" + program.python_modules.string();
    } else if (!variable.starts_with(data.empty() ? "PYTHONHASHSEED=" : "PARLEY_DATA=")) {
      variables.push_back(variable);
    }
  }
  return variables;
}

// A program's addresses depend on its environment, so what shells and terminals vary is left out.
void steady_environment(std::vector<std::string>& variables) {
  constexpr std::array kVarying{
      "_=", "OLDPWD=", "SHLVL=", "LINES=", "COLUMNS=", "WINDOWID=", "TERM=", "SSH_", "TMUX", "DBUS_", "XDG_SESSION_"};
  std::erase_if(variables, [&](const std::string& variable) {
    return std::ranges::any_of(kVarying, [&](const char* prefix) { return variable.starts_with(prefix); });
  });
  // Java would share a file in /tmp with every copy that is shown the same process id.
  if (secure_getenv("JAVA_TOOL_OPTIONS") == nullptr) variables.emplace_back("JAVA_TOOL_OPTIONS=-XX:-UsePerfData");
  std::ranges::sort(variables);
}

std::string spawn_advice(int error, const std::filesystem::path& path) {
  if (error == EACCES) return "; it must be an executable file (chmod +x)";
  if (std::filesystem::is_directory(path)) return "; it is a folder, not a program";
  if (error == ENOEXEC) return "; a script must begin with a line such as #!/usr/bin/env python3";
  if (error == ENOENT && std::filesystem::exists(path)) return "; check the interpreter in its #! line";
  return {};
}

}  // namespace

void Program::remove_logs(const Roster& roster) const {
  for (std::uint32_t id = 0; id < roster.nodes; ++id)
    for (const char* copy : {"", "-twin"}) std::filesystem::remove(log_of(roster.node_name(id) + copy));
}

NodeProcess::NodeProcess(const Program& program, const Roster& roster, std::string name,
                         const std::filesystem::path& log, const std::filesystem::path& data)
    : program_(program), roster_(roster), name_(std::move(name)), buffer_(std::size_t{1} << 16) {
  if (!log.empty()) {
    log_.open(log, std::ios::binary | std::ios::app);
    if (!log_) throw EnvironmentError("cannot write " + log.string());
    logged_ = std::filesystem::file_size(log);
  }
  spawn(program.tracer.empty() ? data : std::filesystem::path(traced_data_.emplace().path()));
}

void NodeProcess::spawn(const std::filesystem::path& data) {
  std::vector<int> theirs;
  int error = 0;
  for (std::size_t stream = 0; stream < pipes_.size(); ++stream) {
    std::array<int, 2> ends{};
    if (pipe2(ends.data(), O_CLOEXEC) != 0) {
      error = errno;
      break;
    }
    pipes_[stream] = ends[stream == STDIN_FILENO ? 1 : 0];
    theirs.push_back(ends[stream == STDIN_FILENO ? 0 : 1]);
    fcntl(pipes_[stream], F_SETFL, O_NONBLOCK);
  }
  std::vector<std::string> words{program_.path.string()};
  words.insert(words.end(), program_.arguments.begin(), program_.arguments.end());
  std::vector<std::string> variables = environment_for(program_, data);
  if (traced_data_) {
    words.insert(words.begin(), {program_.tracer.string(), data.string()});
    steady_environment(variables);
  }
  if (error == 0) {
    const SpawnOptions options{theirs[0], theirs[1], theirs[2], {}, variables, true};
    error = keeper_.start([&](pid_t& node) { return spawn_process(words, options, node); });
  }
  for (const int end : theirs) close(end);
  if (error == 0) return;
  close_pipes();
  throw EnvironmentError(fmt::format("node {} cannot start: {}: {}{}", name_, program_.path.string(),
                                     std::generic_category().message(error), spawn_advice(error, program_.path)));
}

NodeProcess::~NodeProcess() {
  keeper_.end();
  read_errors();
  if (logged_ > kMaxLogBytes)
    log_ << "\n[the log is full; its last bytes follow]\n"
         << std::string_view(error_tail_).substr(error_tail_.size() - std::min(error_tail_.size(), kLoggedTailBytes));
  close_pipes();
}

void NodeProcess::close_pipes() {
  for (int& end : pipes_)
    if (end >= 0) close(std::exchange(end, -1));
}

void NodeProcess::flush() {
  if (input_.empty()) return;
  const ssize_t written = write(pipes_[STDIN_FILENO], input_.data(), input_.size());
  if (written > 0) input_.erase(0, static_cast<std::size_t>(written));
  if (written < 0 && errno == EPIPE) input_.clear();
}

NodeProcess::Descriptors NodeProcess::descriptors() const {
  return {{{input_.empty() ? -1 : pipes_[STDIN_FILENO], POLLOUT, 0},
           {pipes_[STDOUT_FILENO], POLLIN, 0},
           {pipes_[STDERR_FILENO], POLLIN, 0}}};
}

bool NodeProcess::read(std::span<const pollfd> polled, FunctionRef<void(Message&)> receive) {
  if (polled[STDERR_FILENO].revents != 0) read_errors();
  if (polled[STDOUT_FILENO].revents == 0) return true;
  const ssize_t got = ::read(pipes_[STDOUT_FILENO], buffer_.data(), buffer_.size());
  if (got <= 0) return got < 0;
  output_.append(buffer_.data(), static_cast<std::size_t>(got));
  take_lines(output_.size() - static_cast<std::size_t>(got), receive);
  if (output_.size() > kMaxLineMib << 20)
    fail(fmt::format("printed more than {} MiB without a line break", kMaxLineMib));
  return true;
}

void NodeProcess::take_lines(std::size_t fresh, FunctionRef<void(Message&)> receive) {
  std::size_t begin = 0;
  for (std::size_t end = output_.find('\n', fresh); end != std::string::npos; end = output_.find('\n', begin)) {
    const std::string_view line = support::trim(std::string_view(output_).substr(begin, end - begin));
    begin = end + 1;
    if (line.empty()) continue;
    Message message;
    if (const std::string problem = parse_message(line, roster_, message); !problem.empty())
      fail(fmt::format("printed a line that {}: {}", problem, excerpt(line)));
    receive(message);
  }
  output_.erase(0, begin);
}

bool NodeProcess::read_errors() {
  if (pipes_[STDERR_FILENO] < 0) return false;
  const ssize_t got = ::read(pipes_[STDERR_FILENO], buffer_.data(), buffer_.size());
  if (got == 0) close(std::exchange(pipes_[STDERR_FILENO], -1));
  if (got <= 0) return false;
  if (log_.is_open() && logged_ <= kMaxLogBytes) log_.write(buffer_.data(), got).flush();
  logged_ += static_cast<std::uintmax_t>(got);
  error_tail_.append(buffer_.data(), static_cast<std::size_t>(got));
  if (error_tail_.size() > 2 * kErrorTailBytes) error_tail_.erase(0, error_tail_.size() - kErrorTailBytes);
  return true;
}

std::string NodeProcess::describe_end() {
  const auto deadline = std::chrono::steady_clock::now() + kNodePatience / 2;
  while (std::chrono::steady_clock::now() < deadline) {
    const siginfo_t info = keeper_.node_status();
    if (info.si_pid != 0 && info.si_code == CLD_EXITED)
      return fmt::format("{} exited with status {}", name_, info.si_status);
    if (info.si_pid != 0) {
      const char* signal = sigabbrev_np(info.si_status);
      return fmt::format("{} was killed by SIG{}", name_, signal == nullptr ? "RT" : signal);
    }
    if (!read_errors()) poll(nullptr, 0, 1);
  }
  return name_ + " closed its standard output";
}

std::string NodeProcess::last_words() {
  constexpr int kLines = 4;
  constexpr std::size_t kLineBytes = 150;
  read_errors();
  std::string words;
  std::string_view rest = error_tail_;
  for (int shown = 0; shown < kLines && !rest.empty();) {
    const std::size_t begin = rest.rfind('\n') + 1;
    const std::string_view line = support::trim(rest.substr(begin));
    rest = rest.substr(0, begin == 0 ? 0 : begin - 1);
    if (!line.empty()) words.insert(0, excerpt(line, kLineBytes) + (shown++ > 0 ? " | " : ""));
  }
  return words.empty() ? "its standard error is empty" : "its standard error ends: " + words;
}

void NodeProcess::fail(const std::string& what) {
  throw EnvironmentError(fmt::format("node {} {}; {}", name_, what, last_words()));
}

void NodeProcess::fail_to_start(std::string_view answer) {
  if (!answer.empty()) fail("answered init with " + excerpt(answer) + ", expected init_ok");
  fail(fmt::format("did not answer init within {} s (end each message with a line break, and flush)",
                   kNodePatience.count()));
}

}  // namespace parley::foreign
