#include "net/tcp/wal_mark.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <fcntl.h>
#include <system_error>
#include <unistd.h>

#include "net/tcp/wal_format.hpp"
#include "support/error.hpp"

namespace parley::tcp {
namespace {

constexpr std::string_view kMarkMagic = "PARLEYSY";
constexpr std::size_t kMarkBytes = 48;

[[noreturn]] void cannot_use_mark(const std::string& path) {
  throw EnvironmentError(path + ": cannot keep the log's length there: " + std::generic_category().message(errno));
}

}  // namespace

Bytes encode_wal_mark(const WalMarkRecord& record) {
  Bytes bytes;
  bytes.reserve(kMarkBytes);
  append(bytes, as_bytes(kMarkMagic));
  for (const std::uint64_t word : {record.sequence, record.file.inode, record.file.birth}) append_le(bytes, word);
  append(bytes, wal_digest({}, bytes));
  return bytes;
}

std::optional<WalMarkRecord> parse_wal_mark(ByteView bytes) {
  if (bytes.size() != kMarkBytes) return std::nullopt;
  const auto word = [&](std::size_t at) { return load_le<std::uint64_t>(&bytes[at]); };
  const WalMarkRecord record{word(8), {word(16), word(24)}};
  if (!std::ranges::equal(bytes, encode_wal_mark(record))) return std::nullopt;
  return record;
}

WalMark::WalMark(const std::string& folder)
    : path_(folder + "/wal.synced"), file_(::open(path_.c_str(), O_RDWR | O_CLOEXEC)) {
  if (!file_.is_open() && errno == ENOENT) return;
  std::array<std::byte, kMarkBytes + 1> bytes{};
  const std::optional<std::size_t> size = file_.is_open() ? file_.read_at(0, bytes) : std::nullopt;
  if (!size) cannot_use_mark(path_);
  origin_ = file_.origin();
  const std::optional<WalMarkRecord> record = parse_wal_mark(ByteView(bytes).first(*size));
  found_ = record ? Found::kSound : Found::kDamaged;
  sequence_ = record ? record->sequence : 0;
  is_copy_ = record && record->file != origin_;
}

bool WalMark::write_to(const File& file, const FileOrigin& origin) const {
  return file.write_at(0, encode_wal_mark({sequence_, is_copy_ ? FileOrigin() : origin}));
}

// A full disk has no room for a new file, and the present one must do.
bool WalMark::renew() {
  const std::string fresh = path_ + ".new";
  ::unlink(fresh.c_str());
  File file(::open(fresh.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  const FileOrigin origin = file.origin();
  if (file.is_open() && write_to(file, origin) && file.sync() && std::rename(fresh.c_str(), path_.c_str()) == 0) {
    file_ = std::move(file);
    origin_ = origin;
    return true;
  }
  const int error = errno;
  ::unlink(fresh.c_str());
  errno = error;
  return found_ == Found::kSound && write_to(file_, origin_) && file_.sync();
}

void WalMark::open(std::uint64_t sequence, bool is_copy) {
  sequence_ = sequence;
  is_copy_ = is_copy;
  if (!renew() || !sync_parent(path_)) cannot_use_mark(path_);
  found_ = Found::kSound;
}

// Here and in close(), a failure leaves a mark that lags, as a power failure does.
void WalMark::advance(std::uint64_t sequence) {
  sequence_ = sequence;
  is_copy_ = false;
  has_advanced_ = true;
  static_cast<void>(write_to(file_, origin_));
}

void WalMark::close() {
  if (std::exchange(has_advanced_, false)) static_cast<void>(renew());
}

}  // namespace parley::tcp
