// One process of a hosted program, and the frames that it exchanges with Parley.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <sys/types.h>

namespace parley::hosted {

inline constexpr std::string_view kHangs = "did not return";

class Child {
 public:
  // `hash_seed` varies what a deterministic program does not depend on.
  Child(const std::filesystem::path& file, unsigned hash_seed);
  ~Child();
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  void send(std::string_view frame) const;
  // None if the process has ended or hangs. It is then gone, and ending() continues "the handler ...".
  std::optional<std::string> receive();
  const std::string& ending() const { return ending_; }

 private:
  bool read_more();
  bool wait_for_data();
  int reap();
  void account();

  pid_t pid_ = -1;
  int socket_ = -1;
  std::string received_;
  std::string ending_;
  std::uint64_t frames_ = 0;
  double cpu_seconds_ = 0;
  std::uint64_t resident_bytes_ = 0;
};

// Replaces this process by the program, which carries out the request in its debugger.
[[noreturn]] void debug_request(const std::filesystem::path& file, std::string_view request);

}  // namespace parley::hosted
