// One process of a hosted program, and the frames that it exchanges with Parley.
#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <sys/types.h>
#include <vector>

#include "modules/hosted/yielding.hpp"
#include "support/contain.hpp"

namespace parley::hosted {

struct Mailboxes;

inline constexpr std::string_view kHangs = "did not return";
inline constexpr double kPatienceSeconds = 2 * kHangSeconds;  // of CPU time

class Child {
 public:
  // `hash_seed` varies what a deterministic program does not depend on. `server` is a module of the Python package.
  Child(const std::filesystem::path& file, unsigned hash_seed, std::string_view server = "_serve");
  ~Child();
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  void send(std::string_view frame);
  // None if the process has ended or hangs. It is then gone, and ending() continues "the handler ...".
  std::optional<std::string> receive(double patience = kPatienceSeconds);
  std::optional<std::string> exchange(std::string_view frame);  // both
  const std::string& ending() const { return ending_; }
  std::uint64_t resident_bytes() const { return resident_bytes_; }
  // The first lines that it has printed since the last call. Older ones may be gone. Python reports its own.
  std::vector<std::string> take_printed();

 private:
  void write_frame(std::string_view frame);
  bool read_more(double patience);
  std::optional<ssize_t> read_patiently(std::span<char> buffer, double patience);
  int reap();
  void note_last_words();
  void account();

  pid_t pid_ = -1;
  int core_ = -1;
  int socket_ = -1;
  Mailboxes* mailboxes_ = nullptr;
  int unsent_file_ = -1;  // of the mailboxes
  Yielding yielding_;
  int printed_ = -1;
  off_t printed_from_ = 0;
  std::string received_;
  std::string ending_;
  std::size_t sent_bytes_ = 0;  // since the last account, with an allowance for each frame
  double cpu_seconds_ = 0;
  std::uint64_t resident_bytes_ = 0;
};

// Replaces this process by the program, which carries out the request in its own debugger or in gdb.
[[noreturn]] void debug_request(const std::filesystem::path& file, std::string_view request, bool in_gdb);

}  // namespace parley::hosted
