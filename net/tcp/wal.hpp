// A node's write-ahead log in one folder: what it has persisted, and recovery after a crash at any point.
//
// Two halves, so that one thread can encode while another waits for the disk (group_commit.hpp): WalEncoder makes
// batches in memory, WalFile makes them durable, one at a time. Wal is both on one thread.
//
// Thread safety: none of the classes; each belongs to one thread at a time.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "net/tcp/disk_faults.hpp"
#include "net/tcp/file.hpp"
#include "net/tcp/pages/page_files.hpp"
#include "net/tcp/wal_format.hpp"
#include "net/tcp/wal_mark.hpp"
#include "support/error.hpp"

namespace parley::tcp {

enum class WalStatus : std::uint8_t {
  kOk,
  kFull,    // no space: nothing of the batch is in the log; it may be tried again when there is room
  kFailed,  // the disk reported an error. Final: after a failed fsync nobody knows what is on the disk (restart, and
            // recovery will find out)
};

// An operator accepts a loss with a file of this name in the folder that knows of it. The next start uses it up. No
// option or setting would do, because those are still there at the next loss.
inline constexpr std::string_view kAcceptLossFile = "accept-loss";

// What a folder held. Sequence numbers of the entries are consecutive and end below `next_sequence`.
struct WalRecovery {
  std::optional<Bytes> snapshot;
  std::vector<Bytes> entries;
  std::uint64_t next_sequence = 1;
  WalSalt salt{};
  std::uint64_t cut_bytes = 0;    // a torn tail that was removed
  std::uint64_t entry_bytes = 0;  // of the entries in the file: a node may restart often and write little each time
  bool is_copy = false;           // or has lost records with the operator's consent: the node may have promised more
  bool has_consent = false;       // it held kAcceptLossFile
};

// The refusal of a log that is gone, although the file `witness` shows that there was one.
InputError lost_log(const std::string& log, const std::string& witness);

// What one write and one sync make durable.
struct WalBatch {
  bool replaces = false;  // a whole new file, header first, instead of an appendix
  Bytes bytes;
  std::uint64_t last_sequence = 0;  // durable once the batch is
  std::vector<PagedMap> maps = {};  // that its records refer to
  bool empty() const { return bytes.empty(); }
};

class WalEncoder {
 public:
  WalEncoder(WalIdentity identity, const WalRecovery& recovery);

  // The entry's sequence number. REQUIRES: at most kMaxWalPayload bytes.
  std::uint64_t append(ByteView payload);

  // From here on the log starts with `payload`, which stands for everything appended so far.
  std::uint64_t snapshot(ByteView payload);

  // The record that was added last refers to this map.
  void refer_to(PagedMap map) { batch_.maps.push_back(std::move(map)); }

  // What was added since the last take().
  WalBatch take();
  bool idle() const { return batch_.empty(); }

  // Bytes of entries since the last snapshot, in the file that was opened or since: tells when a snapshot pays.
  std::uint64_t bytes_since_snapshot() const { return bytes_since_snapshot_; }

 private:
  std::uint64_t add(WalKind kind, ByteView payload);

  WalIdentity identity_;
  WalSalt salt_;
  std::uint64_t next_sequence_;
  std::uint64_t batch_first_ = 0;
  std::uint64_t bytes_since_snapshot_;
  WalBatch batch_;
};

class WalFile {
 public:
  // Opens or creates the log of `folder` (created if missing, mode 0700), removes a torn tail, and fills `recovery`.
  // Throws InputError for a log that is foreign or lacks what was durable, and then leaves the folder as it is. Throws
  // EnvironmentError when the folder cannot be used or another process uses it.
  WalFile(const std::string& folder, const WalIdentity& identity, WalRecovery& recovery);
  ~WalFile();  // gives back what was reserved
  WalFile(WalFile&&) = default;
  WalFile& operator=(WalFile&&) = default;

  // Faults to suffer from now on, as if the disk had them.
  void suffer(DiskFaults faults) { faults_ = std::move(faults); }

  PageFiles& pages() { return *pages_; }

  // Returns once the batch is durable, or with the reason why it is not.
  [[nodiscard]] WalStatus write(const WalBatch& batch);

 private:
  void create(const WalIdentity& identity);
  void recover(const WalIdentity& identity, WalRecovery& recovery);
  std::string loss_in(const WalScan& scan) const;
  void keep_damaged_log() const;
  void settle_tail(ByteView bytes, const WalScan& scan, WalRecovery& recovery);
  [[nodiscard]] WalStatus reserve(std::uint64_t end);
  WalStatus append(ByteView bytes);
  WalStatus replace(ByteView bytes);
  WalStatus give_up(int error);
  WalStatus suffer(DiskFaultKind kind, const WalBatch& batch);

  std::string folder_;
  std::string path_;
  File lock_;
  File file_;
  WalMark mark_;
  std::unique_ptr<PageFiles> pages_;
  std::uint64_t size_ = 0;
  std::uint64_t reserved_ = 0;  // of the file; zeros from `size_` on
  bool failed_ = false;
  DiskFaults faults_;
};

// Both halves on one thread.
class Wal {
 public:
  // As WalFile.
  Wal(const std::string& folder, const WalIdentity& identity, WalRecovery& recovery)
      : file_(folder, identity, recovery), encoder_(identity, recovery), durable_(recovery.next_sequence - 1) {}

  std::uint64_t append(ByteView payload) { return encoder_.append(payload); }
  std::uint64_t snapshot(ByteView payload) { return encoder_.snapshot(payload); }

  // Makes everything appended so far durable with one sync. After kFull the entries wait for the next commit.
  [[nodiscard]] WalStatus commit();

  // Everything up to this sequence number is durable.
  std::uint64_t durable() const { return durable_; }

 private:
  WalFile file_;
  WalEncoder encoder_;
  std::vector<WalBatch> waiting_;
  std::uint64_t durable_;
};

}  // namespace parley::tcp
