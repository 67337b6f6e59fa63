// `parley-tracer FOLDER PROGRAM [ARGUMENT...]` speaks the deterministic extension on behalf of an unchanged Maelstrom
// node (docs/virtual-time.md). Each start is a new process, whose earliest deadline is the timer "wake".
//
// It adds to the extension. A start has "disk", the number of the disk's events that survive, and "power", the seed of
// a power cut or 0. With "reorders", that cut may reorder changes of names. A message "hold" wraps an input that waits
// for the next one. The end of a step has "disk": the numbers of events at its beginning, before each of its messages,
// and at its end.
#include <algorithm>
#include <csignal>
#include <deque>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <iostream>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "net/foreign/json_scan.hpp"
#include "net/foreign/stand_in/data_folder.hpp"
#include "tracer/cluster/serve.hpp"
#include "tracer/kernel/machine.hpp"
#include "tracer/process/launch.hpp"
#include "tracer/process/scheduling.hpp"

namespace parley::tracer {
namespace {

using foreign::integer_of;
using foreign::member_of;

constexpr Nanos kLongestTimer = 86'400 * kSecond;
constexpr Nanos kSetupPatience = 60 * kSecond;

// NOLINTBEGIN(concurrency-mt-unsafe): one thread
void add_to_variable(const char* name, const std::string& item) {
  const std::string items = std::getenv(name) == nullptr ? "" : std::getenv(name);
  setenv(name, (items.empty() ? item : items + ':' + item).c_str(), 1);
}
// NOLINTEND(concurrency-mt-unsafe)

void preload_library() {
  const auto library = std::filesystem::read_symlink("/proc/self/exe").replace_filename("parley-preload");
  if (library.string().find(':') != std::string::npos)
    throw std::runtime_error("cannot preload " + library.string() + "; move Parley to a path without a colon");
  const bool has_space = library.string().find(' ') != std::string::npos;  // which separates items of LD_PRELOAD
  add_to_variable("LD_PRELOAD", has_space ? library.filename() : library);
  if (has_space) add_to_variable("LD_LIBRARY_PATH", library.parent_path());
  add_to_variable("ASAN_OPTIONS", kAsanOptions);
}

class StandIn {
 public:
  StandIn(const char* folder, char* const* command) : command_(command), root_(folder), folder_(folder) {}

  // Returns the lines to print.
  std::string step(const std::string& line) {
    const std::string_view body = member_of(line, "body");
    if (name_.empty()) {
      name_ = member_of(line, "dest");
      init_ = line;
      return envelope("c0", R"("type":"init_ok","in_reply_to":1,"parley":1)");
    }
    now_ = kBeginning + static_cast<Nanos>(integer_of(member_of(line, "now")).value_or(0)) * kMillisecond;
    const std::string_view src = member_of(line, "src");
    const std::string_view command = src == "\"parley\"" ? member_of(body, "type") : "";
    if (command == "\"start\"") start(body);
    if (command.empty()) receive(line);
    if (command == "\"hold\"") receive(body);
    held_since_ = command == "\"hold\"" && held_since_ >= now_ ? now_ : kForever;
    // The topology is part of the step that starts a node.
    if (disk_ && src != "\"c0\"") disk_->checkpoint();
    disk_events_ = {disk_ ? disk_->events() : 0};
    machine_->run_until(now_);
    do take_output();
    while (held_since_ == kForever && feed_next());
    if (const std::optional<int> status = machine_->exit_status()) end_like_node(*status);
    const std::string done = envelope("parley", describe_step());
    return std::exchange(printed_, {}) + done;
  }

  std::string envelope(std::string_view dest, std::string_view members) const {
    return fmt::format("{{\"src\":{},\"dest\":\"{}\",\"body\":{{{}}}}}\n", name_, dest, members);
  }

 private:
  // Strict decoders know Maelstrom's "id", but not "now".
  void receive(std::string_view message) {
    inbox_.push_back(fmt::format(R"({{"id":{},"src":{},"dest":{},"body":{}}})", ++received_, member_of(message, "src"),
                                 name_, member_of(message, "body")));
  }

  void restore_files(std::string_view body) {
    const std::optional<std::int64_t> events = integer_of(member_of(body, "disk"));
    has_data_ = events ? *events > 0 : member_of(body, "storage") != "{}";
    if (!events) return folder_.restore(member_of(body, "storage"));
    if (!disk_) preload_library();
    if (!disk_ || !has_data_) return void(disk_.emplace(root_));
    const auto power = static_cast<std::uint64_t>(integer_of(member_of(body, "power")).value_or(0));
    disk_->set_reorders_names(member_of(body, "reorders") == "true");
    disk_->crash(static_cast<std::uint64_t>(*events), power == 0 ? std::nullopt : std::optional(power));
  }

  void start(std::string_view body) {
    if (!log_) log_.emplace();
    pin_.reset();
    machine_.reset();
    restore_files(body);
    pin_.emplace();
    machine_.emplace(command_, static_cast<std::uint64_t>(integer_of(member_of(body, "seed")).value_or(0)), now_,
                     disk_ ? &*disk_ : nullptr);
    machine_->log_calls(*log_, foreign::string_of(name_).value_or(""));
    inbox_ = {init_};
    unanswered_.clear();
    received_ = 0;
    has_sent_ = false;
    started_at_ = now_;
  }

  // Maelstrom's clients begin when init and topology are answered. Until then a node may need services and peers.
  bool take_input(std::string& batch) {
    const auto next = std::ranges::find_if(inbox_, [&](const std::string& line) {
      const std::string_view src = member_of(line, "src");
      const bool is_client = src.starts_with("\"c") && integer_of(src.substr(2, src.size() - 3));
      return unanswered_.empty() || (has_sent_ && !is_client);
    });
    if (next == inbox_.end()) return false;
    if (member_of(*next, "src") == "\"c0\"")
      unanswered_ = foreign::string_of(member_of(member_of(*next, "body"), "type")).value_or("");
    batch.append(*next) += '\n';
    inbox_.erase(next);
    return true;
  }

  bool feed_next() {
    std::string batch;
    for (bool has_more = true; has_more;) has_more = take_input(batch) && disk_;
    if (!batch.empty()) machine_->feed(batch);
    return !batch.empty();
  }

  void take_output() {
    std::string& output = machine_->output();
    std::size_t begin = 0;
    for (std::size_t end = 0; (end = output.find('\n', begin)) != std::string::npos; begin = end + 1) {
      const std::string_view line = std::string_view(output).substr(begin, end - begin);
      const std::uint64_t events = machine_->events_before_lines().front();
      machine_->events_before_lines().pop_front();
      if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
      const std::string_view dest = member_of(line, "dest");
      if (dest == "\"parley\"") throw EnvironmentError("sent a message to parley, which is no node, client or service");
      has_sent_ |= dest != "\"c0\"";
      if (dest == "\"c0\"" && std::exchange(unanswered_, {}) == "init") {
        check_init_reply(member_of(line, "body"));
      } else {
        printed_.append(line).append("\n");
        disk_events_.push_back(events);
      }
    }
    output.erase(0, begin);
  }

  static void check_init_reply(std::string_view body) {
    if (member_of(body, "type") != "\"init_ok\"" || integer_of(member_of(body, "in_reply_to")) != 1)
      throw EnvironmentError("answered init with " + foreign::excerpt(body) + ", expected init_ok in reply to 1");
    if (!member_of(body, "parley").empty())
      throw EnvironmentError("uses the deterministic extension, which has virtual time of its own");
  }

  std::string describe_step() {
    const Nanos due = machine_->next_due();
    if (!unanswered_.empty() && !has_sent_ && printed_.empty() && due > started_at_ + kSetupPatience)
      throw EnvironmentError("did not answer " + unanswered_ + " (end each message with a line break, and flush)");
    const Nanos wait = std::min(due, held_since_) - now_;
    const std::string files = disk_ ? fmt::format(R"("disk":[{},{}])", fmt::join(disk_events_, ","), disk_->events())
                                    : R"("writes":{)" + folder_.changes() + '}';
    return fmt::format(R"("type":"done","timers":{{"wake":{}}},{})",
                       wait >= kLongestTimer ? "null" : std::to_string((wait + kMillisecond - 1) / kMillisecond),
                       files);
  }

  // A node that fails to recover from its own files has a bug. One that fails without any cannot start.
  [[noreturn]] void end_like_node(int status) {
    if (const std::string_view call = machine_->doubtful_call(); !call.empty()) throw Unmodelled(std::string(call));
    machine_.reset();
    if (unanswered_ == "init" && !has_data_ && !has_sent_)
      throw EnvironmentError(WIFEXITED(status)
                                 ? fmt::format("exited with status {} before it answered init", WEXITSTATUS(status))
                                 : fmt::format("was killed by signal {} before it answered init", WTERMSIG(status)));
    if (WIFSIGNALED(status)) {
      prctl(PR_SET_DUMPABLE, 0);
      std::signal(WTERMSIG(status), SIG_DFL);
      std::raise(WTERMSIG(status));
    }
    _exit(WEXITSTATUS(status));
  }

  char* const* command_;
  std::filesystem::path root_;
  DataFolder folder_;
  std::optional<Disk> disk_;
  std::vector<std::uint64_t> disk_events_;  // of this step
  Nanos held_since_ = kForever;
  std::string name_;  // as JSON
  std::string init_;
  std::optional<CallLog> log_;
  std::optional<CorePin> pin_;
  std::optional<Machine> machine_;
  std::deque<std::string> inbox_;
  std::string unanswered_;  // init or topology
  std::string printed_;
  std::uint64_t received_ = 0;
  Nanos now_ = 0;
  Nanos started_at_ = 0;
  bool has_data_ = false;
  bool has_sent_ = false;
};

void print(const std::string& text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
  std::fflush(stdout);
}

}  // namespace
}  // namespace parley::tracer

int main(int argc, char** argv) {
  if (argc > 1 && std::string_view(argv[1]) == "--cluster")
    return parley::tracer::serve_cluster({argv + 2, argv + argc});
  // Each start empties the folder, so it must hold nothing of anybody's.
  if (std::error_code error; argc < 3 || !std::filesystem::is_empty(argv[1], error)) {
    std::cerr << "usage: parley-tracer EMPTY_FOLDER PROGRAM [ARGUMENT...]; parley attack --virtual-time runs this\n";
    return 2;
  }
  std::ios::sync_with_stdio(false);
  std::signal(SIGPIPE, SIG_IGN);
  parley::tracer::StandIn stand_in(argv[1], argv + 2);
  try {
    for (std::string line; std::getline(std::cin, line);) parley::tracer::print(stand_in.step(line));
  } catch (const std::exception& error) {
    const char* const type = dynamic_cast<const parley::Unmodelled*>(&error) != nullptr ? "unmodelled" : "untraceable";
    parley::tracer::print(stand_in.envelope(
        "parley", fmt::format(R"("type":"{}","text":{})", type, parley::foreign::json_string(error.what()))));
    return 2;
  }
}
