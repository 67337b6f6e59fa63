// The file wal.synced beside a log. It answers two questions that the log cannot answer about itself:
//
// How long was it? The mark has the last sequence number that was durable, so a log that ends earlier has lost records.
// It is updated after each sync, and not synced itself until the log is closed. After a power failure it may lag, but
// it is never ahead.
//
// Is it a copy? The mark names its own file by inode and time of birth, which no copy keeps. Each opening and closing
// makes a new file, so an older mark that is written over the present one does not name it either.
//
//   magic "PARLEYSY", sequence u64, inode u64, birth in nanoseconds u64, digest 16                          48 bytes
//
// A disk writes so few bytes whole or not at all.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "net/tcp/file.hpp"

namespace parley::tcp {

struct WalMarkRecord {
  std::uint64_t sequence = 0;
  FileOrigin file;
};

Bytes encode_wal_mark(const WalMarkRecord& record);
// Untrusted bytes.
std::optional<WalMarkRecord> parse_wal_mark(ByteView bytes);

// REQUIRES: the caller holds the folder's lock.
class WalMark {
 public:
  enum class Found : std::uint8_t { kMissing, kDamaged, kSound };

  WalMark() = default;
  // Reads the mark of that folder. Throws EnvironmentError.
  explicit WalMark(const std::string& folder);

  Found found() const { return found_; }
  std::uint64_t sequence() const { return sequence_; }
  bool is_copy() const { return is_copy_; }

  // Makes a durable mark. A copy remains one until advance(), as the protocol has yet to record what it makes of that.
  // Throws EnvironmentError.
  void open(std::uint64_t sequence, bool is_copy);
  // The log is durable up to there.
  void advance(std::uint64_t sequence);
  void close();

 private:
  bool write_to(const File& file, const FileOrigin& origin) const;
  bool renew();

  std::string path_;
  File file_;
  FileOrigin origin_;  // of `file_`
  Found found_ = Found::kMissing;
  std::uint64_t sequence_ = 0;
  bool is_copy_ = false;
  bool has_advanced_ = false;
};

}  // namespace parley::tcp
