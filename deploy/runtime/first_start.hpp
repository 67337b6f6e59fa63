// Evidence that a server has never run, without which its empty folder may be a lost one
// (protocols/consensus/raft/founding.hpp). The evidence is a file that the server uses up. No flag or
// setting would do, because those are still there after a disk is replaced.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "net/tcp/cluster.hpp"

namespace parley::deploy {

// Leaves a mark beside a key that was just generated, unless a process has started from that folder. A copy of the
// mark is void, as the original may have been used.
void mark_key_unused(const std::filesystem::path& key, const tcp::VerifyKey& public_key);
// The mark that shows that a process has started with that key; empty if there is none.
std::filesystem::path mark_of_use(const std::filesystem::path& key, const tcp::VerifyKey& public_key);

// The operator's word is this file, beside the server's log.
std::filesystem::path confirmation_in(const std::filesystem::path& log_folder);
// Gives it for the server whose --out is `folder`. Throws InputError and EnvironmentError.
void confirm_first_start(const std::filesystem::path& folder, std::uint32_t server);

class FirstStart {
 public:
  // Before the log of process `id` is opened. `log_folder` is empty if that is in a storage.
  FirstStart(const tcp::Cluster& cluster, std::uint32_t id, const std::filesystem::path& key,
             const std::filesystem::path& log_folder);

  // For a server that may found a cluster. Returns a warning or nothing. Throws EnvironmentError.
  std::string void_read_only_marks(const tcp::Cluster& cluster, std::uint32_t id) const;
  // From a parent that has made the folders itself.
  void confirm() { is_confirmed_ = true; }
  // Uses up the evidence.
  bool is_confirmed();

 private:
  std::filesystem::path usual_key_;
  std::filesystem::path own_key_;
  std::filesystem::path confirmation_;  // empty: none is possible
  bool is_confirmed_ = false;
  bool has_unused_key_ = false;
};

}  // namespace parley::deploy
