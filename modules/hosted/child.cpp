#include "modules/hosted/child.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <dlfcn.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <fstream>
#include <sstream>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "checker/campaign/hosted_usage.hpp"
#include "experiment/glance.hpp"
#include "modules/hosted/mailbox.hpp"
#include "modules/hosted/same_core.hpp"
#include "modules/installation.hpp"
#include "protocols/crypto/c_kernels.hpp"
#include "support/environment.hpp"
#include "support/error.hpp"
#include "support/spawn.hpp"

namespace parley::hosted {
namespace {

constexpr std::uint32_t kLargestFrame = 64 << 20;
constexpr std::size_t kPacketBytes = 16384;  // as in python/parley/_serve.py
constexpr rlim_t kMostChildBytes = rlim_t{2} << 30;
constexpr int kPollMicroseconds = 250'000;
constexpr int kMostIdlePolls = 120;
constexpr std::size_t kBytesPerFrame = 1024;
constexpr std::size_t kBytesPerAccount = 256 * kBytesPerFrame;

std::vector<std::string> command_of(const std::filesystem::path& file, std::string_view server = "_serve") {
  if (file.extension() != ".py") return {file};
  // The installation's own package comes first, since it speaks this release's interface. Compiling it is half of a
  // child's start, so Python may keep its bytecode, except among the system's files. The user's folder gets none.
  constexpr const char* kStart =
      "import sys; sys.version_info >= (3, 11) or sys.exit('Parley needs Python 3.11; set PARLEY_PYTHON'); "
      "sys.path[0] = sys.argv.pop(1); sys.dont_write_bytecode |= sys.path[0].startswith('/usr/'); "
      "import parley.{0}, parley.problems; sys.dont_write_bytecode = True; parley.{0}.main()";
  return {variable_or("PARLEY_PYTHON", "python3"), "-c", fmt::format(kStart, server),
          modules::installation().data / "python", file};
}

// AddressSanitizer reserves terabytes as it starts. A process hosts one program, so that is read once.
bool has_shadow_memory(const std::filesystem::path& file) {
  static const bool is_sanitized = file.extension() != ".py" && experiment::file_mentions(file, "__asan_init");
  return is_sanitized;
}

// Such a program must not inherit the limit that Parley has set on its own data.
std::vector<std::string> with_room(const std::filesystem::path& file, std::vector<std::string> command) {
  if (has_shadow_memory(file))
    command.insert(command.begin(), {"/bin/sh", "-c", R"sh(ulimit -Sd "$(ulimit -Hd)"; exec "$@")sh", "sh"});
  return command;
}

// PYTHONOPTIMIZE would remove a handler's assertions. The user may turn the native code off.
std::vector<std::string> environment_of(unsigned hash_seed) {
  std::vector<std::string> all{fmt::format("PYTHONHASHSEED={}", hash_seed),
                               "PYTHONOPTIMIZE=", "PYTHONSAFEPATH=", "PYTHONBREAKPOINT=0"};
  const std::filesystem::path native = modules::installation().modules / "python_native.so";
  all.push_back("PARLEY_PYTHON_NATIVE=" + std::string(variable_or("PARLEY_PYTHON_NATIVE", native.c_str())));
  if (Dl_info library{}; dladdr(reinterpret_cast<void*>(&parley_encode), &library) != 0)
    all.push_back(std::string("PARLEY_LIBRARY=") + library.dli_fname);
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view name(*entry, std::strcspn(*entry, "=") + 1);
    if (std::ranges::none_of(all, [&](const std::string& set) { return set.starts_with(name); }))
      all.emplace_back(*entry);
  }
  return all;
}

EnvironmentError cannot_start(const std::filesystem::path& file, int error) {
  return EnvironmentError{fmt::format("cannot start {}: {}{}", command_of(file)[0],
                                      std::generic_category().message(error),
                                      file.extension() == ".py" ? "; name Python 3.11 or later in PARLEY_PYTHON" : "")};
}

// Null if there are none, and the socket then carries every frame.
Mailboxes* new_mailboxes(int& file) {
  rlimit largest_file{};
  if (getrlimit(RLIMIT_FSIZE, &largest_file) != 0 || largest_file.rlim_cur < sizeof(Mailboxes)) return nullptr;
  file = memfd_create("mailboxes", MFD_CLOEXEC);
  Mailboxes* made = ftruncate(file, sizeof(Mailboxes)) == 0 ? Mailboxes::of_file(file) : nullptr;
  if (made == nullptr) close(std::exchange(file, -1));
  return made;
}

}  // namespace

Child::Child(const std::filesystem::path& file, unsigned hash_seed, std::string_view server) {
  std::array<int, 2> ends{};
  // Reading from a stream wakes its writer for nothing. Python's package, which is this release's, can take packets.
  const int kind = file.extension() == ".py" ? SOCK_SEQPACKET : SOCK_STREAM;
  if (socketpair(AF_UNIX, kind | SOCK_CLOEXEC, 0, ends.data()) != 0) throw cannot_start(file, errno);
  // A library's log would appear again with each repetition of a step.
  if (file.extension() != ".py") fcntl(printed_ = memfd_create("printed", MFD_CLOEXEC), F_SETFL, O_APPEND);
  const int output = printed_ >= 0 ? printed_ : STDERR_FILENO;
  leave_core();
  const int error = spawn_process(
      with_room(file, command_of(file, server)),
      {.input = ends[1], .output = output, .errors = output, .environment = environment_of(hash_seed)}, pid_);
  close(ends[1]);
  if (error != 0) {
    close(ends[0]);
    close(printed_);
    throw cannot_start(file, error);
  }
  socket_ = ends[0];
  if (file.extension() == ".py" && server == "_serve") mailboxes_ = new_mailboxes(unsent_file_);
  const timeval pause{0, kPollMicroseconds};
  setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &pause, sizeof pause);
  if (has_shadow_memory(file)) return;
  rlimit memory{};
  getrlimit(RLIMIT_DATA, &memory);
  memory.rlim_cur = std::min(memory.rlim_cur, kMostChildBytes);
  prlimit(pid_, RLIMIT_DATA, &memory, nullptr);
}

Child::~Child() {
  if (pid_ > 0) reap();
  close(socket_);
  close(printed_);
  close(unsent_file_);
  if (mailboxes_ != nullptr) munmap(mailboxes_, sizeof(Mailboxes));
}

int Child::reap() {
  int status = 0;
  kill(-pid_, SIGKILL);
  while (waitpid(pid_, &status, 0) < 0 && errno == EINTR) continue;
  pid_ = -1;
  faults::hosted_resident_bytes -= std::exchange(resident_bytes_, 0);
  return status;
}

// The fields are numbered as in proc_pid_stat(5).
void Child::account() {
  std::string text;
  std::getline(std::ifstream(fmt::format("/proc/{}/stat", pid_)), text);
  std::istringstream rest(text.substr(text.rfind(')') + 1));
  std::array<double, 25> fields{};
  rest >> text;
  for (std::size_t index = 4; index < fields.size(); ++index) rest >> fields[index];
  if (!rest) return;
  cpu_seconds_ = (fields[14] + fields[15]) / static_cast<double>(sysconf(_SC_CLK_TCK));
  const auto bytes = static_cast<std::uint64_t>(fields[24] * getpagesize());
  faults::hosted_resident_bytes += bytes - std::exchange(resident_bytes_, bytes);
}

std::vector<std::string> Child::take_printed() {
  constexpr std::size_t kMostLines = 40;
  std::string text(kMostLines * 200, '\0');
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(pread(printed_, text.data(), text.size(), printed_from_), 0)));
  std::ignore = ftruncate(printed_, 0);
  sent_bytes_ = 0;
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' ' && c != '\n'; }, ' ');
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; lines.size() < kMostLines && std::getline(in, line);)
    if (!line.empty()) lines.push_back(line);
  return lines;
}

// The runtimes of Go and Rust say why they end, perhaps after a long log and before many stacks.
void Child::note_last_words() {
  std::string text(std::size_t{1} << 20, '\0');
  const off_t begin = std::max<off_t>(lseek(printed_, 0, SEEK_END) - std::ssize(text), 0);
  if (pread(printed_, text.data(), text.size(), begin) <= 0) return;
  for (const char* words : {"fatal error: runtime: out of memory", "fatal error: out of memory",
                            "fatal error: runtime: cannot allocate memory", "memory allocation of "})
    if (text.find(words) != std::string::npos)
      throw EnvironmentError(
          fmt::format("the protocol's process ran out of memory; Parley allows it {} GiB", kMostChildBytes >> 30));
  for (const char* opening : {"fatal error: ", "fatal runtime error: ", "panic: "}) {
    const std::size_t at = text.rfind(opening);
    if (at == std::string::npos) continue;
    printed_from_ = begin + static_cast<off_t>(at);
    text = text.substr(at, 200);
    ending_.append(", after ").append(text.begin(), std::ranges::find_if(text, [](unsigned char c) {
                                        return std::isprint(c) == 0;
                                      }));
    return;
  }
}

// If the process has ended, receive() says so.
void Child::send(std::string_view frame) {
  if (sent_bytes_ > kBytesPerAccount) {
    account();
    take_printed();
  }
  sent_bytes_ += kBytesPerFrame + frame.size();
  if (mailboxes_ != nullptr) mailboxes_->replies.reset(mailboxes_->requests.is_open());
  if (mailboxes_ == nullptr || !mailboxes_->requests.post(frame)) write_frame(frame);
}

void Child::write_frame(std::string_view frame) {
  std::string whole;
  for (int shift = 0; shift < 32; shift += 8) whole += static_cast<char>(frame.size() >> shift);
  for (std::string_view left = whole.append(frame); !left.empty();) {
    const std::size_t size = std::min(left.size(), kPacketBytes);
    const ssize_t sent = unsent_file_ < 0 ? ::send(socket_, left.data(), size, MSG_NOSIGNAL)
                                          : PacketWithFile(whole.data(), size).send(socket_, unsent_file_);
    if (sent < 0 && errno != EINTR && unsent_file_ < 0) return;
    if (unsent_file_ >= 0) close(std::exchange(unsent_file_, -1));
    left.remove_prefix(sent < 0 ? 0 : static_cast<std::size_t>(sent));
  }
}

// A program should report a hang itself, with its place. This is for one that cannot.
std::optional<ssize_t> Child::read_patiently(std::span<char> buffer, double patience) {
  std::optional<double> last_second;
  for (int idle = 0; idle < kMostIdlePolls && cpu_seconds_ <= last_second.value_or(cpu_seconds_);) {
    const ssize_t count = ::read(socket_, buffer.data(), buffer.size());
    if (count < 0 && errno == EINTR) continue;
    if (count >= 0 || errno != EAGAIN) return count;
    const double before = cpu_seconds_;
    account();
    idle = cpu_seconds_ > before ? 0 : idle + 1;
    if (!last_second) last_second = cpu_seconds_ + patience;
  }
  return std::nullopt;
}

bool Child::read_more(double patience) {
  std::array<char, kPacketBytes> buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init): read fills it
  const std::optional<ssize_t> count = read_patiently(buffer, patience);
  if (!count) {
    reap();
    ending_ = kHangs;
    return false;
  }
  if (*count > 0) {
    received_.append(buffer.data(), static_cast<std::size_t>(*count));
    return true;
  }
  const int status = reap();
  if (WIFSIGNALED(status) && (WTERMSIG(status) == SIGKILL || WTERMSIG(status) == SIGTERM))
    throw EnvironmentError("the protocol's process was killed, perhaps for lack of memory, or has closed its socket");
  ending_ = WIFSIGNALED(status) ? fmt::format("crashed its process with signal {}", WTERMSIG(status))
                                : fmt::format("ended its process with status {}", WEXITSTATUS(status));
  note_last_words();
  return false;
}

std::optional<std::string> Child::receive(double patience) {
  if (mailboxes_ != nullptr)
    if (const std::optional<std::string_view> frame = mailboxes_->replies.take(mailboxes_->yields))
      return std::string(*frame);
  std::uint32_t size = 0;
  while (received_.size() < sizeof size)
    if (!read_more(patience)) return std::nullopt;
  for (std::size_t at = sizeof size; at-- > 0;) size = size << 8 | static_cast<std::uint8_t>(received_[at]);
  if (size > kLargestFrame)
    throw EnvironmentError(
        fmt::format("the protocol's process sent {} bytes at once; the limit is {}", size, kLargestFrame));
  while (received_.size() < sizeof size + size)
    if (!read_more(patience)) return std::nullopt;
  std::string frame = received_.substr(sizeof size, size);
  received_.erase(0, sizeof size + size);
  if (resident_bytes_ == 0) account();
  return frame;
}

std::optional<std::string> Child::exchange(std::string_view frame) {
  const SameCore together(pid_, core_);
  if (mailboxes_ != nullptr) mailboxes_->yields.store(yielding_.begin_turn(), std::memory_order_relaxed);
  send(frame);
  std::optional<std::string> reply = receive();
  if (mailboxes_ != nullptr) yielding_.end_turn();
  return reply;
}

void debug_request(const std::filesystem::path& file, std::string_view request, bool in_gdb) {
  const int kept = memfd_create("request", 0);
  if (write(kept, request.data(), request.size()) != std::ssize(request)) throw cannot_start(file, errno);
  std::vector<std::string> words = command_of(file);
  words.insert(words.end(), {"--debug", fmt::format("/proc/self/fd/{}", kept)});
  if (in_gdb) words.insert(words.begin(), {"gdb", "-q", "-ex", "run", "--args"});
  words = with_room(file, std::move(words));
  std::vector<std::string> environment = environment_of(0);
  const auto pointers = [](std::vector<std::string>& texts) {
    std::vector<char*> all(texts.size() + 1);
    std::ranges::transform(texts, all.begin(), [](std::string& text) { return text.data(); });
    return all;
  };
  execvpe(words[0].c_str(), pointers(words).data(), pointers(environment).data());
  throw cannot_start(words[0], errno);
}

}  // namespace parley::hosted
