// A cluster in real time: ordinary processes on the kernel's own TCP. Nothing is traced; a seccomp filter only tells us
// of syncs, and of calls that the sandbox may refuse (seccomp_unotify(2)).
#include <algorithm>
#include <chrono>
#include <csignal>
#include <fcntl.h>
#include <iostream>
#include <linux/seccomp.h>
#include <poll.h>
#include <seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include "tracer/cluster/cluster.hpp"
#include "tracer/cluster/refusals.hpp"
#include "tracer/cluster/synced_files.hpp"

namespace parley::tracer {
namespace {

// Returns the descriptor of the notifications, or a negative number.
int filter_syncs() {
  scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
  for (const int call : {SYS_fsync, SYS_fdatasync, SYS_sync, SYS_syncfs, SYS_msync})
    seccomp_rule_add(filter, SCMP_ACT_NOTIFY, call, 0);
  const std::array<std::tuple<int, unsigned, scmp_datum_t>, 6> with_flags{{{SCMP_SYS(open), 1, O_CREAT},
                                                                           {SYS_openat, 2, O_CREAT},
                                                                           {SCMP_SYS(open), 1, O_DSYNC},
                                                                           {SYS_openat, 2, O_DSYNC},
                                                                           {SYS_pwritev2, 5, RWF_DSYNC},
                                                                           {SYS_pwritev2, 5, RWF_SYNC}}};
  for (const auto& [call, argument, flag] : with_flags)
    seccomp_rule_add(filter, SCMP_ACT_NOTIFY, call, 1, scmp_arg_cmp{argument, SCMP_CMP_MASKED_EQ, flag, flag});
  for (const int call :
       {SYS_io_uring_setup, SYS_io_setup, SYS_openat2, SCMP_SYS(creat), SCMP_SYS(mkdir), SYS_mkdirat, SYS_bind})
    seccomp_rule_add(filter, SCMP_ACT_NOTIFY, call, 0);
  seccomp_rule_add(filter, SCMP_ACT_NOTIFY, SYS_setsockopt, 2, scmp_arg_cmp{1, SCMP_CMP_EQ, SOL_SOCKET, 0},
                   scmp_arg_cmp{2, SCMP_CMP_EQ, SO_REUSEADDR, 0});
  // A real sync is not interrupted by signals. libseccomp 2.5 cannot ask for that, and Linux before 5.19 lacks it.
  const Descriptor file(memfd_create("filter", MFD_CLOEXEC));
  seccomp_export_bpf(filter, file.get());
  const std::string code = contents_of("/proc/self/fd/" + std::to_string(file.get()));
  const std::pair program(static_cast<unsigned short>(code.size() / sizeof(std::uint64_t)), code.data());
  const auto load = [&](unsigned long flags) {
    return static_cast<int>(
        syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER | flags, &program));
  };
  constexpr unsigned long kWaitKillable = 1UL << 5;  // SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, which old headers lack
  const int listener = load(kWaitKillable);
  return listener >= 0 ? listener : load(0);
}

[[noreturn]] void become_server(char* const* command) {
  constexpr int kCannotExecute = 127;
  std::signal(SIGPIPE, SIG_DFL);
  int listener = filter_syncs();
  // The parent answers once it has a copy.
  if (write(STDOUT_FILENO, &listener, sizeof listener) > 0 && read(STDIN_FILENO, &listener, 1) == 1)
    execvp(command[0], command);
  std::cerr << "cannot start " << command[0] << ": " << std::generic_category().message(errno) << '\n';
  _exit(kCannotExecute);
}

class RealCluster : public Cluster {
 public:
  explicit RealCluster(const SandboxOptions& options) : Cluster(options) {
    for (std::uint32_t host = 0; host <= servers_; ++host) sites_.push_back({SyncedFiles(foreign::host_folder(host))});
  }

 private:
  struct Site {
    SyncedFiles files;
    Nanos stalled_until = 0;
    bool may_sync_unseen = false;
    bool has_lost_power = false;
  };
  struct Sync {
    seccomp_notif call;
    Nanos due;
    SyncedFiles::Copies copies;
  };
  struct Program {
    std::uint32_t host = 0;
    pid_t pid = 0;
    Descriptor process = Descriptor();
    Descriptor listener = Descriptor();
    std::array<Descriptor, 3> pipes;
    std::array<std::string, 3> texts;  // to write, and read
    std::vector<Sync> syncs;
    bool reuses_addresses = false;
  };

  void start(std::uint32_t host, std::uint32_t number, char* const* command) override {
    Program& program = programs_[number];
    program.host = host;
    std::array<Descriptor, 3> theirs = open_streams(program.pipes);
    program.pid = granted(fork(), "fork");
    if (program.pid == 0) {
      for (std::size_t stream = 0; stream < theirs.size(); ++stream)
        dup2(theirs[stream].get(), static_cast<int>(stream));
      enter(host);
      become_server(command);
    }
    theirs[STDOUT_FILENO] = Descriptor();
    program.process = Descriptor(granted(syscall(SYS_pidfd_open, program.pid, 0), "pidfd_open"));
    pollfd output{program.pipes[STDOUT_FILENO].get(), POLLIN, 0};
    int listener = -1;
    if (poll(&output, 1, -1) < 0 || read(output.fd, &listener, sizeof listener) <= 0) return;  // its exit is reported
    program.listener =
        Descriptor(granted(syscall(SYS_pidfd_getfd, program.process.get(), listener, 0), "seccomp notifications"));
    program.texts[STDIN_FILENO] = "\n";
    if (pauses_[host] > 0) signal_host(host, SIGSTOP);
  }

  void feed(std::uint32_t number, const std::string& text) override {
    if (programs_.contains(number)) programs_[number].texts[STDIN_FILENO] += text;
  }

  void terminate(std::uint32_t number) override {
    if (programs_.contains(number)) kill(programs_[number].pid, SIGTERM);
  }

  void read_clock() {
    now_ = kBeginning + static_cast<Nanos>(std::chrono::nanoseconds(std::chrono::steady_clock::now() - begun_).count());
  }

  void advance(Nanos until) override {
    std::vector<pollfd> files{{packets_.descriptor(), POLLIN, 0}};
    until = std::min(until, packets_.next_due());
    for (const auto& [number, program] : programs_) {
      files.push_back({program.texts[STDIN_FILENO].empty() ? -1 : program.pipes[STDIN_FILENO].get(), POLLOUT, 0});
      for (const Descriptor* file : {&program.pipes[1], &program.pipes[2], &program.listener, &program.process})
        files.push_back({file->get(), POLLIN, 0});
      for (const Sync& sync : program.syncs)
        until = std::min(until, std::max(sync.due, sites_[program.host].stalled_until));
    }
    read_clock();
    const Nanos wait = until - std::min(until, now_);
    const timespec timeout{static_cast<time_t>(wait / kSecond), static_cast<long>(wait % kSecond)};
    ppoll(files.data(), files.size(), &timeout, nullptr);
    read_clock();
    packets_.collect(now_);
    packets_.deliver(now_);
    auto file = files.begin();
    for (auto& [number, program] : programs_) {
      for (std::size_t stream = 0; stream < program.pipes.size(); ++stream)
        if ((++file)->revents != 0) transfer(number, program, stream);
      if (((++file)->revents & POLLIN) != 0) take_notification(number, program);
      ++file;
      end_syncs(program);
    }
    reap();
  }

  void transfer(std::uint32_t number, Program& program, std::size_t stream) {
    std::array<char, 1 << 16> buffer;  // NOLINT(*-member-init): written before it is read
    std::string& text = program.texts[stream];
    const int pipe = program.pipes[stream].get();
    const ssize_t done =
        stream == STDIN_FILENO ? write(pipe, text.data(), text.size()) : read(pipe, buffer.data(), buffer.size());
    if (done < 0 && errno == EAGAIN) return;
    if (done <= 0) program.pipes[stream] = Descriptor();
    const auto count = static_cast<std::size_t>(std::max<ssize_t>(done, 0));
    if (stream == STDIN_FILENO) return void(text.erase(0, count));
    text.append(buffer.data(), count);
    report_lines(stream == STDOUT_FILENO ? kind_of_output(program.host) : Report::kLog, number, text, count == 0);
  }

  void drain(std::uint32_t number, Program& program) {
    for (const std::size_t stream : {1U, 2U}) {
      transfer(number, program, stream);
      report_lines(Report::kLog, number, program.texts[stream], /*has_ended=*/true);
    }
  }

  void flush_output(std::uint32_t host) override {
    for (auto& [number, program] : programs_)
      if (program.host == host) drain(number, program);
  }

  void reap() {
    int status = 0;
    for (pid_t id = 0; (id = waitpid(-1, &status, WNOHANG)) > 0;) {
      const auto ended = std::ranges::find(programs_, id, [](const auto& entry) { return entry.second.pid; });
      if (ended == programs_.end()) continue;
      drain(ended->first, ended->second);
      active_ = ended->second.host;
      if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)
        throw EnvironmentError("was killed from outside, perhaps for lack of memory");
      report_exit(ended->first, status);
      programs_.erase(ended);
    }
  }

  static void let_run(const Program& program, const seccomp_notif& call) {
    seccomp_notif_resp response{call.id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    ioctl(program.listener.get(), SECCOMP_IOCTL_NOTIF_SEND, &response);
  }

  void take_notification(std::uint32_t number, Program& program) {
    seccomp_notif call{};
    if (ioctl(program.listener.get(), SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) return;
    Site& site = sites_[program.host];
    const bool has_file = call.data.nr == SYS_fsync || call.data.nr == SYS_fdatasync;
    if (has_file || std::ranges::count(std::array{SYS_sync, SYS_syncfs, SYS_msync}, call.data.nr) > 0) {
      const std::string file =
          "/proc/" + std::to_string(call.pid) + "/fd/" + std::to_string(static_cast<int>(call.data.args[0]));
      return program.syncs.push_back(
          {call, now_ + begin_sync(program.host), has_file ? site.files.copy(file) : site.files.copy_all()});
    }
    const auto thread = static_cast<pid_t>(call.pid);
    const auto& arguments = call.data.args;
    const bool opens = call.data.nr == SCMP_SYS(open) || call.data.nr == SYS_openat;
    constexpr std::array kUnseen{SYS_io_uring_setup, SYS_io_setup, SYS_openat2, SYS_pwritev2};
    site.may_sync_unseen |= std::ranges::count(kUnseen, call.data.nr) > 0 ||
                            (opens && (arguments[call.data.nr == SCMP_SYS(open) ? 1 : 2] & O_DSYNC) != 0);
    program.reuses_addresses |= call.data.nr == SYS_setsockopt;
    if (call.data.nr == SYS_bind && site.has_lost_power && !program.reuses_addresses)
      report_refusal(number, refusal_to_bind(thread, arguments[1]));
    report_refusal(number, refusal_to_create(thread, call.data.nr, arguments[0], arguments[1]));
    let_run(program, call);
  }

  void end_syncs(Program& program) {
    Site& site = sites_[program.host];
    std::erase_if(program.syncs, [&](const Sync& sync) {
      if (std::max(sync.due, site.stalled_until) > now_) return false;
      site.files.keep(sync.copies);
      let_run(program, sync.call);
      return true;
    });
  }

  // A process can leave its group, but not its network namespace. Returns whether any thread still had it.
  bool signal_host(std::uint32_t host, int signal) const {
    namespace fs = std::filesystem;
    std::error_code error;
    const fs::path network = fs::read_symlink("/proc/self/fd/" + std::to_string(packets_.namespace_of(host)));
    bool has_found = false;
    for (const auto& process : fs::directory_iterator("/proc"))
      for (fs::directory_iterator task(process.path() / "task", error); task != end(task); task.increment(error)) {
        if (fs::read_symlink(task->path() / "ns/net", error) != network) continue;
        kill(std::stoi(process.path().filename()), signal);
        has_found = true;
        break;
      }
    return has_found;
  }

  void affect(Order order, std::uint32_t host, std::int64_t value) override {
    Site& site = sites_[host];
    if (order == Order::kPause || order == Order::kResume) signal_host(host, pauses_[host] > 0 ? SIGSTOP : SIGCONT);
    if (order == Order::kReset) packets_.reset_connections(host, now_);
    if (order == Order::kStallDisk) site.stalled_until = kBeginning + static_cast<Nanos>(value);
    if (order != Order::kKill && order != Order::kCutPower) return;
    while (signal_host(host, SIGKILL)) poll(nullptr, 0, 1);
    std::erase_if(programs_, [host](const auto& entry) {
      return entry.second.host == host && waitpid(entry.second.pid, nullptr, 0) != 0;
    });
    if (order == Order::kKill) return;
    site.has_lost_power = true;
    if (!site.may_sync_unseen) return site.files.cut_power();
    report(Report::kNote, host,
           "power cuts lost no data, because real time cannot follow O_SYNC, O_DSYNC, openat2 or asynchronous I/O");
  }

  void sync_disk(std::uint32_t host) override { sites_[host].files.sync_all(); }

  std::chrono::steady_clock::time_point begun_ = std::chrono::steady_clock::now();
  std::vector<Site> sites_;
  std::map<std::uint32_t, Program> programs_;
};

}  // namespace

std::unique_ptr<Cluster> make_real_cluster(const SandboxOptions& options) {
  return std::make_unique<RealCluster>(options);
}

}  // namespace parley::tracer
