#include "net/tcp/wal.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>
#include <unistd.h>

#include "support/check.hpp"
#include "support/error.hpp"

namespace parley::tcp {
namespace {

WalSalt new_salt() {
  initialise_crypto();
  WalSalt salt{};
  randombytes_buf(salt.data(), salt.size());
  return salt;
}

[[noreturn]] void refuse(const std::string& path, const char* what) {
  throw EnvironmentError(path + ": " + what + ": " + std::strerror(errno));
}

bool no_space(int error) {
  return error == ENOSPC || error == EDQUOT || error == EFBIG;
}

Bytes read_all(const std::string& path, const File& file) {
  const auto size = file.size();
  Bytes bytes(size.value_or(0));
  if (!size || file.read_at(0, bytes) != bytes.size()) refuse(path, "cannot read the log");
  return bytes;
}

// One page per call: Linux caches a larger write in larger units, which makes each sync of a small record slower.
bool write_zeros(const File& file, std::uint64_t begin, std::uint64_t end) {
  static constexpr std::array<std::byte, 4096> kPage{};
  while (begin < end) {
    const std::uint64_t count = std::min(end - begin, kPage.size() - begin % kPage.size());
    if (!file.write_at(begin, ByteView(kPage).first(count))) return false;
    begin += count;
  }
  return true;
}

}  // namespace

InputError lost_log(const std::string& log, const std::string& witness) {
  return InputError(log, "", "expected the log of a process that ran before and left " + witness +
                                 ": put it back, or see docs/deploy.md, \"A lost log\"");
}

WalEncoder::WalEncoder(WalIdentity identity, const WalRecovery& recovery)
    : identity_(std::move(identity)),
      salt_(recovery.salt),
      next_sequence_(recovery.next_sequence),
      bytes_since_snapshot_(recovery.entry_bytes) {}

std::uint64_t WalEncoder::add(WalKind kind, ByteView payload) {
  check(payload.size() <= kMaxWalPayload, "a log record fits its length field");
  if (batch_.empty() || kind == WalKind::kSnapshot) batch_first_ = next_sequence_;
  if (kind == WalKind::kSnapshot) {
    batch_.bytes.clear();  // what waits is part of the snapshot
    batch_.maps.clear();
    batch_.replaces = true;
    salt_ = new_salt();
    append_wal_header({identity_, salt_, next_sequence_}, batch_.bytes);
  }
  append_wal_record(salt_, {kind, next_sequence_, batch_first_}, payload, batch_.bytes);
  batch_.last_sequence = next_sequence_;
  return next_sequence_++;
}

std::uint64_t WalEncoder::append(ByteView payload) {
  bytes_since_snapshot_ += payload.size() + kWalRecordHeader;
  return add(WalKind::kEntry, payload);
}

std::uint64_t WalEncoder::snapshot(ByteView payload) {
  bytes_since_snapshot_ = 0;
  return add(WalKind::kSnapshot, payload);
}

WalBatch WalEncoder::take() {
  return std::exchange(batch_, {});
}

WalFile::WalFile(const std::string& folder, const WalIdentity& identity, WalRecovery& recovery)
    : folder_(folder), path_(folder + "/wal.log") {
  std::error_code error;
  if (std::filesystem::create_directories(folder, error))
    std::filesystem::permissions(folder, std::filesystem::perms::owner_all, error);
  lock_ = File(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock_.is_open()) refuse(folder, "cannot use it as the folder of the log");
  if (::flock(lock_.descriptor(), LOCK_EX | LOCK_NB) != 0) refuse(folder, "another process uses this log");
  ::unlink((path_ + ".new").c_str());  // an unfinished replacement
  mark_ = WalMark(folder);
  file_ = File(::open(path_.c_str(), O_RDWR | O_CLOEXEC));
  if (!file_.is_open() && errno == ENOENT) {
    if (mark_.sequence() > 0 || mark_.found() == WalMark::Found::kDamaged) throw lost_log(path_, "wal.synced");
    create(identity);
  }
  if (!file_.is_open()) refuse(path_, "cannot open the log");
  recover(identity, recovery);
  pages_ = std::make_unique<PageFiles>(folder);
}

WalFile::~WalFile() {
  if (!file_.is_open()) return;
  if (reserved_ > size_) (void)file_.truncate(size_);
  mark_.close();
}

void WalFile::create(const WalIdentity& identity) {
  if (!sync_ancestors(folder_)) refuse(folder_, "cannot make the folder durable");
  mark_.open(0, mark_.is_copy());
  Bytes header;
  append_wal_header({identity, new_salt(), 1}, header);
  if (replace(header) != WalStatus::kOk) refuse(path_, "cannot create the log");
}

// Empty if the log has all that was durable, as far as anything can tell.
std::string WalFile::loss_in(const WalScan& scan) const {
  if (scan.fault == WalFault::kCorrupt) return std::string(to_string(scan.fault));
  if (mark_.found() == WalMark::Found::kDamaged) return "its length is unknown, as wal.synced is damaged";
  if (mark_.found() == WalMark::Found::kMissing && scan.format > 1)
    return "its length is unknown, as wal.synced is missing";
  if (scan.next_sequence > mark_.sequence()) return {};
  return "cut short or damaged after record " + std::to_string(scan.next_sequence - 1) + ", though " +
         std::to_string(mark_.sequence()) + " were durable";
}

void WalFile::keep_damaged_log() const {
  std::string kept = path_ + ".damaged";
  for (int number = 2; ::access(kept.c_str(), F_OK) == 0; ++number) kept = path_ + ".damaged-" + std::to_string(number);
  const File copy(::open(kept.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!copy.is_open() || !copy.write_at(0, read_all(path_, file_)) || !copy.sync() || !sync_folder(folder_))
    refuse(kept, "cannot keep a copy of the damaged log");
}

// Who was killed before a sync has left a batch, or a name, that can be read and is not durable. After a sync that
// failed, Linux takes the batch's pages for clean, and another sync would skip them. So it is written again.
void WalFile::settle_tail(ByteView bytes, const WalScan& scan, WalRecovery& recovery) {
  size_ = reserved_ = scan.sound_size;
  const ByteView tail = bytes.subspan(size_);
  const auto last = std::find_if(tail.rbegin(), tail.rend(), [](std::byte byte) { return byte != std::byte{0}; });
  recovery.cut_bytes = static_cast<std::uint64_t>(tail.rend() - last);  // zeros are what was reserved
  if (!tail.empty() && !file_.truncate(size_)) refuse(path_, "cannot cut off a torn tail");
  const bool is_in_doubt = scan.next_sequence - 1 > mark_.sequence();
  if (is_in_doubt && !file_.write_at(scan.last_batch, bytes.first(size_).subspan(scan.last_batch)))
    refuse(path_, "cannot write its last records again");
  if (!file_.sync()) refuse(path_, "cannot sync the log");
}

void WalFile::recover(const WalIdentity& identity, WalRecovery& recovery) {
  const Bytes bytes = read_all(path_, file_);
  const WalScan scan = scan_wal(bytes, identity);
  const std::string place = "byte " + std::to_string(scan.sound_size);
  const std::string expected =
      "; expected the log of node " + std::to_string(identity.node) + " of cluster \"" + identity.cluster_id + "\"; ";
  if (scan.fault != WalFault::kNone && scan.fault != WalFault::kCorrupt)
    throw InputError(path_, place, std::string(to_string(scan.fault)) + expected + std::string(advice_on(scan.fault)));
  const std::string loss = loss_in(scan);
  const std::string consent = folder_ + "/" + std::string(kAcceptLossFile);
  if (!loss.empty() && ::access(consent.c_str(), F_OK) != 0)
    throw InputError(path_, place,
                     loss + expected + std::string(advice_on(WalFault::kCorrupt)) +
                         "; to go on with what is left of it, create the file " + consent);
  recovery.is_copy = mark_.is_copy() || !loss.empty();
  if (!loss.empty()) {
    keep_damaged_log();
    mark_.open(0, true);
  }
  if (scan.sound_size == kWalHeaderSize && (!loss.empty() || scan.format != kWalFormat)) {
    create(identity);
    return recover(identity, recovery);
  }
  settle_tail(bytes, scan, recovery);
  recovery.has_consent = ::unlink(consent.c_str()) == 0;
  mark_.open(scan.next_sequence - 1, recovery.is_copy);  // which syncs the folder
  if (scan.snapshot) recovery.snapshot.emplace(scan.snapshot->begin(), scan.snapshot->end());
  recovery.entries.clear();
  recovery.entry_bytes = 0;
  for (const ByteView entry : scan.entries) {
    recovery.entries.emplace_back(entry.begin(), entry.end());
    recovery.entry_bytes += kWalRecordHeader + entry.size();
  }
  recovery.next_sequence = scan.next_sequence;
  recovery.salt = scan.salt;
}

WalStatus WalFile::write(const WalBatch& batch) {
  if (failed_) return WalStatus::kFailed;
  if (batch.empty()) return WalStatus::kOk;
  const std::optional<DiskFaultKind> fault = faults_.now();
  if (fault == DiskFaultKind::kFull) return suffer(*fault, batch);
  if (const int error = pages_->write(batch.maps, batch.replaces); error != 0) return give_up(error);
  if (fault) return suffer(*fault, batch);
  const WalStatus status = batch.replaces ? replace(batch.bytes) : append(batch.bytes);
  if (status != WalStatus::kOk) return status;
  mark_.advance(batch.last_sequence);
  if (batch.replaces) pages_->drop_garbage();
  return status;
}

WalStatus WalFile::suffer(DiskFaultKind kind, const WalBatch& batch) {
  if (kind == DiskFaultKind::kFull) return give_up(ENOSPC);
  const std::size_t written = kind == DiskFaultKind::kTornWrite ? batch.bytes.size() / 2 : batch.bytes.size();
  if (!batch.replaces) (void)file_.write_at(size_, ByteView(batch.bytes).first(written));
  if (kind == DiskFaultKind::kTornWrite) ::raise(SIGKILL);
  return give_up(EIO);
}

WalStatus WalFile::give_up(int error) {
  if (no_space(error)) return WalStatus::kFull;
  failed_ = true;
  return WalStatus::kFailed;
}

// To overwrite what the file has already takes one write of the disk. Where it grows, the file system's journal is
// written as well, and nodes that share a disk wait for each other there. Without room for more, it grows as it must.
// Any other error is the disk's, and final here as elsewhere.
WalStatus WalFile::reserve(std::uint64_t end) {
  constexpr std::uint64_t kLeast = std::uint64_t{64} << 10;
  constexpr std::uint64_t kMost = std::uint64_t{1} << 20;
  if (end <= reserved_) return WalStatus::kOk;
  const std::uint64_t wanted = end + std::clamp(size_, kLeast, kMost);
  const bool written = write_zeros(file_, end, wanted);
  const int error = written ? 0 : errno;
  if (!written) (void)file_.truncate(size_);
  reserved_ = written ? wanted : size_;
  return written || no_space(error) ? WalStatus::kOk : give_up(error);
}

WalStatus WalFile::append(ByteView bytes) {
  if (const WalStatus status = reserve(size_ + bytes.size()); status != WalStatus::kOk) return status;
  if (!file_.write_at(size_, bytes)) {
    const int error = errno;
    reserved_ = size_;
    if (!file_.truncate(size_)) failed_ = true;
    return failed_ ? WalStatus::kFailed : give_up(error);
  }
  if (!file_.sync()) {
    failed_ = true;
    return WalStatus::kFailed;
  }
  size_ += bytes.size();
  reserved_ = std::max(reserved_, size_);  // zeros are written from there on
  return WalStatus::kOk;
}

// The new file is complete and durable before it takes the name, so that a crash leaves one or the other.
WalStatus WalFile::replace(ByteView bytes) {
  const std::string fresh = path_ + ".new";
  File file(::open(fresh.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file.is_open()) return give_up(errno);
  if (!file.write_at(0, bytes) || !file.sync()) {
    const int error = errno;
    ::unlink(fresh.c_str());
    return give_up(error);
  }
  if (::rename(fresh.c_str(), path_.c_str()) != 0 || !sync_folder(folder_)) {
    failed_ = true;
    return WalStatus::kFailed;
  }
  file_ = std::move(file);
  size_ = reserved_ = bytes.size();
  return WalStatus::kOk;
}

WalStatus Wal::commit() {
  if (!encoder_.idle()) waiting_.push_back(encoder_.take());
  while (!waiting_.empty()) {
    const WalStatus status = file_.write(waiting_.front());
    if (status != WalStatus::kOk) return status;
    durable_ = waiting_.front().last_sequence;
    waiting_.erase(waiting_.begin());
  }
  return WalStatus::kOk;
}

}  // namespace parley::tcp
