#include "tracer/cluster/sandbox.hpp"

#include <array>
#include <csignal>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/mount.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "tracer/kernel/host.hpp"
#include "tracer/process/launch.hpp"

namespace parley::tracer {
namespace {

namespace fs = std::filesystem;

// Before glibc 2.36, <sys/mount.h> conflicts with the kernel's headers and lacks mount_setattr.
int mount(const char* source, const char* target, const char* type, unsigned long flags, const void* data) {
  return static_cast<int>(syscall(SYS_mount, source, target, type, flags, data));
}

constexpr int kUser = 1000;  // not root, so that a server has no capabilities
constexpr const char* kTemporary = "/tmp";
constexpr const char* kSharedMemory = "/dev/shm";

fs::path temporary_of(std::uint32_t host) {
  return "/run/parley/temporary" + std::to_string(host);
}

fs::path run_folder_of(std::uint32_t host) {
  return "/run/parley/run" + std::to_string(host);
}

fs::path shared_memory_of(std::uint32_t host) {
  return fs::path(kSharedMemory) / std::to_string(host);
}

// Not by setsid: Linux may give each session its own share of the CPU, whatever its nice value (sched(7)).
void leave_terminal() {
  setpgid(0, 0);
  const Descriptor terminal(open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  ioctl(terminal.get(), TIOCNOTTY);
}

void write_whole(const std::string& path, const std::string& text) {
  const Descriptor file(permitted(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644), path));
  permitted(static_cast<int>(write(file.get(), text.data(), text.size())), path);
}

void bind_mount(const fs::path& source, const fs::path& target) {
  if (!exists(target)) is_directory(source) ? void(create_directories(target)) : write_whole(target, "");
  permitted(mount(source.c_str(), target.c_str(), nullptr, MS_BIND | MS_REC, nullptr), "a mount on " + target.string());
}

void mount_memory(const std::string& target) {
  if (!fs::exists(target)) return;
  permitted(mount("parley", target.c_str(), "tmpfs", 0, "size=4g,nr_inodes=1m"), "a tmpfs on " + target);
}

void cover_file(const fs::path& target, const std::string& text) {
  if (!exists(target)) return;
  const fs::path source = "/run/parley/covers" / target.relative_path();
  create_directories(source.parent_path());
  write_whole(source, text);
  bind_mount(source, target);
}

[[noreturn]] void outlive(pid_t first) {
  std::array<pollfd, 2> awaited{
      {{STDIN_FILENO, POLLRDHUP, 0}, {static_cast<int>(syscall(SYS_pidfd_open, first, 0)), POLLIN, 0}}};
  TEMP_FAILURE_RETRY(poll(awaited.data(), awaited.size(), -1));
  kill(first, SIGKILL);
  waitpid(first, nullptr, 0);
  _exit(0);
}

void mount_folders(const SandboxOptions& options) {
  std::vector<std::pair<fs::path, fs::path>> shown{{options.description_folder, foreign::kDescriptionFolder},
                                                   {options.python_folder, "/run/parley/python"}};
  if (options.is_virtual)
    shown.emplace_back(fs::read_symlink("/proc/self/exe").replace_filename("parley-preload"), "/run/parley/preload");
  std::array<Descriptor, 3> sources;  // opened first, since the mounts below may hide them
  for (std::size_t index = 0; index < shown.size(); ++index)
    sources[index] = Descriptor(permitted(open(shown[index].first.c_str(), O_PATH | O_CLOEXEC), shown[index].first));
  mount_attr read_only{MOUNT_ATTR_RDONLY, 0, MS_PRIVATE, 0};
  permitted(static_cast<int>(syscall(SYS_mount_setattr, AT_FDCWD, "/", AT_RECURSIVE, &read_only, sizeof read_only)),
            "mount_setattr (Linux 5.12)");
  permitted(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr), "a mount of /proc");
  for (const char* folder : {"/run", kSharedMemory}) mount_memory(folder);
  fs::create_directories(kSocketFolder);
  for (std::size_t index = 0; index < shown.size(); ++index)
    bind_mount("/proc/self/fd/" + std::to_string(sources[index].get()), shown[index].second);
  std::string hosts = "127.0.0.1 localhost\n";
  for (std::uint32_t host = 0; host <= options.servers; ++host) {
    hosts += foreign::host_address(host) + ' ' + foreign::host_name(host, options.servers) + '\n';
    for (const fs::path& folder : {temporary_of(host), fs::path(foreign::host_folder(host))})
      permitted(mkdir(folder.c_str(), S_IRWXU), folder);
    if (fs::exists(kSharedMemory)) create_directory(shared_memory_of(host));
    if (options.edition != foreign::Edition::kFirst)
      for (const char* name : {"lock", "parley"}) create_directories(run_folder_of(host) / name);
  }
  cover_file("/etc/hosts", hosts);
  cover_file("/etc/resolv.conf", "nameserver 127.0.0.1\n");
  cover_file("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n");
  cover_file("/etc/passwd", fmt::format("root:x:0:0::/:/bin/sh\nparley:x:{0}:{0}::{1}:/bin/sh\n", kUser, kTemporary));
  cover_file("/etc/group", fmt::format("root:x:0:\nparley:x:{}:\n", kUser));
}

// Runtimes size their pools and heaps by these, and some fail without them.
void fix_machine_facts(std::int64_t date) {
  cover_file("/proc/cpuinfo", "processor\t: 0\nmodel name\t: Parley\ncpu MHz\t\t: 1000.000\ncpu cores\t: 1\n\n");
  cover_file("/proc/meminfo",
             fmt::format("MemTotal: {0} kB\nMemFree: {0} kB\nMemAvailable: {0} kB\n", kHostMemoryBytes >> 10));
  cover_file("/proc/stat", fmt::format("cpu  1 0 1 1 0 0 0 0 0 0\ncpu0 1 0 1 1 0 0 0 0 0 0\nbtime {}\n",
                                       date - std::int64_t{kBeginning / kSecond}));
  cover_file("/proc/loadavg", "0.00 0.00 0.00 1/1 1\n");
  cover_file("/proc/uptime", "1000.00 1000.00\n");
  for (const std::string name : {"online", "possible", "present"}) cover_file("/sys/devices/system/cpu/" + name, "0\n");
  for (const std::string name : {"vmstat", "diskstats"}) cover_file("/proc/" + name, "");
  mount_memory("/sys/fs/cgroup");
  permitted(mount(nullptr, "/proc", nullptr, MS_SHARED, nullptr), "a shared mount");  // for fix_process_facts
}

// NOLINTBEGIN(concurrency-mt-unsafe): one thread
void fix_process(bool is_virtual) {
  constexpr rlim_t kMostFiles = 16384;
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max = std::min(files.rlim_max, kMostFiles);
  setrlimit(RLIMIT_NOFILE, &files);
  const rlimit none{0, 0};
  setrlimit(RLIMIT_CORE, &none);
  umask(S_IWGRP | S_IWOTH);
  for (int signal = 1; signal < NSIG; ++signal) std::signal(signal, signal == SIGPIPE ? SIG_IGN : SIG_DFL);
  clearenv();
  setenv("HOME", kTemporary, 1);
  setenv("LANG", "C.UTF-8", 1);
  setenv("TZ", "UTC", 1);
  setenv("PYTHONPATH", "/run/parley/python", 1);
  if (!is_virtual) return;
  setenv("LD_PRELOAD", "/run/parley/preload", 1);
  setenv("ASAN_OPTIONS", kAsanOptions, 1);
}
// NOLINTEND(concurrency-mt-unsafe)

std::string restricting_setting() {
  constexpr std::array<std::array<const char*, 3>, 4> kSettings{
      {{"user/max_user_namespaces", "0\n", "user.max_user_namespaces=10000"},
       {"user/max_net_namespaces", "0\n", "user.max_net_namespaces=10000"},
       {"kernel/unprivileged_userns_clone", "0\n", "kernel.unprivileged_userns_clone=1"},
       {"kernel/apparmor_restrict_unprivileged_userns", "1\n", "kernel.apparmor_restrict_unprivileged_userns=0"}}};
  for (const auto& [file, restricting, remedy] : kSettings)
    if (contents_of(std::string("/proc/sys/") + file) == restricting)
      return std::string("an administrator can allow them with: sysctl ") + remedy;
  return "a container must allow them, with an unmasked /proc, and the kernel needs the veth module";
}

}  // namespace

int permitted(int result, const std::string& what) {
  if (result >= 0) return result;
  const std::string reason = std::generic_category().message(errno);
  throw SandboxRefused(fmt::format("--servers needs user namespaces, but the kernel refuses {} ({}); {}", what, reason,
                                   restricting_setting()));
}

void enter_sandbox(const SandboxOptions& options) {
  const std::string user = fmt::format("{} {} 1", kUser, geteuid());
  const std::string group = fmt::format("{} {} 1", kUser, getegid());
  permitted(unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET), "unshare");
  write_whole("/proc/self/setgroups", "deny");
  write_whole("/proc/self/uid_map", user);
  write_whole("/proc/self/gid_map", group);
  if (const pid_t first = permitted(fork(), "fork"); first != 0) outlive(first);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  leave_terminal();
  fix_process(options.is_virtual);
  mount_folders(options);
  if (options.is_virtual) fix_machine_facts(options.date);
}

void fix_process_facts(pid_t process, Nanos started) {
  constexpr int kFieldsAfterMemory = 28;
  constexpr Nanos kClockTick = 10 * kMillisecond;
  const fs::path folder = "/proc/" + std::to_string(process);
  std::string stat = fmt::format("{0} (server) R 1 {0} {0} 0 -1 0 0 0 0 0 1 1 0 0 20 0 1 0 {1} 67108864 16384", process,
                                 started / kClockTick);
  for (int field = 0; field < kFieldsAfterMemory; ++field) stat += " 0";
  cover_file(folder / "stat", stat + '\n');
  cover_file(folder / "statm", "16384 16384 0 0 0 0 0\n");
  cover_file(folder / "status", fmt::format("Name:\tserver\nState:\tR (running)\nTgid:\t{0}\nPid:\t{0}\nPPid:\t1\n"
                                            "TracerPid:\t0\nVmSize:\t65536 kB\nVmRSS:\t65536 kB\nThreads:\t1\n",
                                            process));
  cover_file(folder / "mountinfo", "1 1 0:1 / / rw - tmpfs parley rw\n");
  cover_file(folder / "cgroup", "0::/\n");
  cover_file(folder / "smaps", "");
}

void show_temporary(const std::string& name, std::uint32_t hosts) {
  std::error_code error;
  const fs::path source = fs::path(kTemporary) / name;
  if (!is_directory(source, error) && !is_regular_file(source, error)) return;
  for (std::uint32_t host = 0; host < hosts; ++host) bind_mount(source, temporary_of(host) / name);
}

bool has_temporary_data(std::uint32_t host) {
  std::error_code error;
  for (fs::recursive_directory_iterator entry(temporary_of(host), error); entry != end(entry); entry.increment(error)) {
    if (access(entry->path().c_str(), W_OK) != 0 && errno == EROFS) {  // one of the machine's
      entry.disable_recursion_pending();
    } else if (is_regular_file(entry->symlink_status(error)) && entry->file_size(error) > 0) {
      return true;
    }
  }
  return false;
}

// The folders in /run stay, since a real host makes them again when it boots.
void clear_memory_folders(std::uint32_t host) {
  std::error_code error;
  for (fs::recursive_directory_iterator entry(run_folder_of(host), error); entry != end(entry); entry.increment(error))
    if (!is_directory(entry->symlink_status(error))) fs::remove(entry->path(), error);
  if (remove_all(shared_memory_of(host)) > 0) create_directory(shared_memory_of(host));
}

Variables own_list_entries() {
  Variables entries;
  for (const char* name : {"PYTHONPATH", "LD_PRELOAD", "ASAN_OPTIONS"})
    if (const char* entry = secure_getenv(name)) entries[name] = entry;
  return entries;
}

void set_variable(const std::string& name, std::string value, const Variables& own_entries) {
  if (own_entries.contains(name)) value.append(value.empty() ? "" : ":") += own_entries.at(name);
  setenv(name.c_str(), value.c_str(), 1);  // NOLINT(concurrency-mt-unsafe): one thread
}

void enter_host(std::uint32_t host, std::uint32_t servers, int network) {
  constexpr int kCannotExecute = 127;
  try {
    permitted(setns(network, CLONE_NEWNET), "setns");
    permitted(unshare(CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC), "unshare");
    const std::string name = foreign::host_name(host, servers);
    permitted(sethostname(name.data(), name.size()), "sethostname");
    bind_mount(temporary_of(host), kTemporary);
    if (fs::exists(kSharedMemory)) bind_mount(shared_memory_of(host), kSharedMemory);
    if (exists(run_folder_of(host))) {
      bind_mount("/run/parley", run_folder_of(host) / "parley");
      bind_mount(run_folder_of(host), "/run");
    }
    permitted(chdir(foreign::host_folder(host).c_str()), "chdir");
    setpgid(0, 0);
  } catch (const std::exception& error) {
    fmt::print(stderr, "{}\n", error.what());
    _exit(kCannotExecute);
  }
}

}  // namespace parley::tracer
