// What a real node tells its protocol about a first start and a stop. It uses timers and choices, which is how a trace
// repeats it. Any protocol takes part by using these names; protocols/consensus/raft/ shows how.
#pragma once

#include <cstdint>
#include <string_view>

namespace parley {

// With the parameter guard_folders, a server with an empty folder makes one choice: the folder's id, and whether the
// server is known to be new.
inline constexpr std::uint64_t kFolderIds = std::uint64_t{1} << 53U;
constexpr std::uint64_t choice_of_folder(std::uint64_t random, bool is_new) {
  return random % kFolderIds + (is_new ? 0 : kFolderIds);
}
// The node then holds this timer until the operator says that the server never had another folder.
inline constexpr std::string_view kFirstStartTimer = "FirstStartConfirmed";

// Told to stop, a node whose gauge `leads` is 1 fires the first timer. If that ends its lead, it fires the second once
// `ready` is 1, and stays until `commit_index` passes the `last_index` that it had as leader.
inline constexpr std::string_view kStepDownTimer = "HeartbeatDue";
inline constexpr std::string_view kSteppedDownTimer = "ElectionTimeout";
// Both get two choices: this label, and a bit for each of the first 64 servers that has no link.
inline constexpr std::uint64_t kStopLabel = 0x73746f7070696e67;  // "stopping"; no draw of a timeout is that large

}  // namespace parley
