// Evidence that a server has never run, without which its empty folder may be a lost one
// (protocols/consensus/raft/founding.hpp). The evidence is a file that the server uses up. No flag or
// setting would do, because those are still there after a disk is replaced.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "experiment/modules/protocol_entry.hpp"
#include "net/tcp/cluster.hpp"

namespace parley::cli {

// Leaves a mark beside a key that was just generated, unless a process has started from that folder. A copy of the
// mark is void, as the original may have been used.
void mark_key_unused(const std::filesystem::path& key, const tcp::VerifyKey& public_key);

// The operator's word, for the server that runs in `folder`. Throws InputError and EnvironmentError.
void confirm_first_start(const std::filesystem::path& folder, std::uint32_t server);
// The shell command that calls it.
std::string founding_command(const NodeOptions& options);

class FirstStart {
 public:
  // Before the log of process `id` is opened. `options` are those of the first of its group.
  FirstStart(const Experiment& experiment, const tcp::Cluster& cluster, const NodeOptions& options, std::uint32_t id);

  bool is_guarded() const { return is_guarded_; }
  // Uses up the evidence.
  bool is_confirmed();
  // The same, as the choices of the process's first step; none if it does not guard its folder.
  std::vector<std::uint64_t> choices();

 private:
  std::filesystem::path usual_key_;
  std::filesystem::path own_key_;
  std::filesystem::path confirmation_;
  bool is_guarded_;
  bool is_confirmed_;
  bool has_unused_key_ = false;
};

}  // namespace parley::cli
