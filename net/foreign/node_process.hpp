// Runs nodes that are other programs and exchange Maelstrom's JSON messages (message.hpp). This header is one running
// copy of the user's program, in a process group of its own. Nothing here blocks on the program, and what it prints
// takes bounded memory and disk space. node_pool.hpp reuses such processes for deterministic steps, services.hpp has
// the services that nodes may call, and mutation.hpp alters a Byzantine node's messages.
#pragma once

#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <poll.h>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "net/foreign/keeper.hpp"
#include "net/foreign/message.hpp"
#include "net/foreign/scratch_folder.hpp"
#include "support/function_ref.hpp"

namespace parley::foreign {

// For init_ok, and for the end of a step.
inline constexpr std::chrono::seconds kNodePatience{10};

struct Program {
  std::filesystem::path path;
  std::vector<std::string> arguments;
  std::filesystem::path python_modules;  // appended to PYTHONPATH
  std::filesystem::path logs;            // the folder for standard error
  bool logs_sends = false;               // in real time, print each message
  bool logs_receipts = false;
  std::filesystem::path tracer = {};  // given: it runs the program, and speaks the deterministic extension for it

  // The tracer has a watchdog of its own, which counts CPU time.
  std::chrono::seconds patience() const { return tracer.empty() ? kNodePatience : 12 * kNodePatience; }
  std::filesystem::path log_of(std::string_view node) const { return logs / (std::string(node) + ".log"); }
  void remove_logs(const Roster& roster) const;
};

class NodeProcess {
 public:
  using Descriptors = std::array<pollfd, 3>;

  // Standard error is appended to `log`, if given. `data` is the node's PARLEY_DATA; deterministic nodes have none.
  // Throws EnvironmentError.
  NodeProcess(const Program& program, const Roster& roster, std::string name, const std::filesystem::path& log,
              const std::filesystem::path& data = {});
  ~NodeProcess();
  NodeProcess(const NodeProcess&) = delete;
  NodeProcess& operator=(const NodeProcess&) = delete;

  // What has yet to be written to its standard input.
  std::string& input() { return input_; }
  void flush();

  Descriptors descriptors() const;
  // Reads what poll() found in descriptors(). Returns false once standard output is closed. Throws EnvironmentError
  // for a line that is no message.
  bool read(std::span<const pollfd> polled, FunctionRef<void(Message&)> receive);

  const Program& program() const { return program_; }
  void send_signal(int signal) const { keeper_.signal_group(signal); }

  // After read() has returned false: for example "n1 exited with status 1".
  std::string describe_end();
  // The last lines of standard error, on one line.
  std::string last_words();
  // The end of its standard error, as far as it has been read.
  const std::string& error_tail() const { return error_tail_; }
  // Throws EnvironmentError with the node's name, `what` and last_words().
  [[noreturn]] void fail(const std::string& what);
  // The same for a node that has not answered init in time, or not with init_ok.
  [[noreturn]] void fail_to_start(std::string_view answer = {});

 private:
  void spawn(const std::filesystem::path& data);
  void close_pipes();
  bool read_errors();
  void take_lines(std::size_t fresh, FunctionRef<void(Message&)> receive);

  const Program& program_;
  Roster roster_;
  std::string name_;
  std::optional<ScratchFolder> traced_data_;
  Keeper keeper_;
  std::array<int, 3> pipes_{-1, -1, -1};  // our ends, by the child's descriptor
  std::string input_;
  std::string output_;
  std::string error_tail_;
  std::vector<char> buffer_;
  std::ofstream log_;
  std::uintmax_t logged_ = 0;
};

}  // namespace parley::foreign
