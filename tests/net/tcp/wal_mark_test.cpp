// What a log's folder says about lost records and about copies.
#include "net/tcp/wal_mark.hpp"

#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>

#include "net/tcp/wal.hpp"
#include "tests/net/tcp/temp_folder.hpp"

namespace parley::tcp {
namespace {

namespace fs = std::filesystem;

std::string text_in(const std::string& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

void put_text(const std::string& file, const std::string& text) {
  std::ofstream(file, std::ios::binary) << text;
}

class WalMarks : public testing::Test {
 protected:
  Wal open(WalRecovery& recovery) const { return {folder.path(), {"cluster", 1}, recovery}; }
  WalRecovery recover() const {
    WalRecovery recovery;
    open(recovery);
    return recovery;
  }
  // The refusal, if there is one.
  std::string refusal() const {
    try {
      recover();
      return "";
    } catch (const InputError& error) {
      return error.what();
    }
  }
  // Returns the mark as a kill would have left it.
  std::string write(int entries, bool begins_with_snapshot = false) const {
    WalRecovery recovery;
    Wal wal = open(recovery);
    if (begins_with_snapshot) wal.snapshot(as_bytes("state"));
    for (int entry = 0; entry < entries; ++entry) {
      wal.append(as_bytes("entry"));
      EXPECT_EQ(wal.commit(), WalStatus::kOk);
    }
    return text_in(mark);
  }

  test::TempFolder folder;
  const std::string log = folder.file("wal.log");
  const std::string mark = folder.file("wal.synced");
};

TEST_F(WalMarks, EveryCutAndEveryFlipIsRefusedAndLeftAsItIs) {
  write(3, true);
  for (const std::string& file : {log, mark}) {
    const std::string sound = text_in(file);
    for (std::size_t at = 0; at < sound.size(); ++at) {
      std::string flipped = sound;
      flipped[at] ^= 4;
      for (const std::string& damaged : {sound.substr(0, at), flipped}) {
        put_text(file, damaged);
        EXPECT_NE(refusal(), "") << file << " at " << at;
        EXPECT_EQ(text_in(file), damaged);
      }
    }
    fs::remove(file);
    EXPECT_NE(refusal(), "") << "without " << file;
    put_text(file, sound);
  }
  EXPECT_EQ(recover().entries.size(), 3U);
}

TEST_F(WalMarks, TheMarkIsUpToDateWithoutAnOrderlyStop) {
  EXPECT_EQ(parse_wal_mark(as_bytes(write(5))).value().sequence, 5U);
}

TEST_F(WalMarks, ATornRecordBeyondTheMarkHeals) {
  const std::string earlier = write(2);
  write(1);
  put_text(mark, earlier);
  fs::resize_file(log, fs::file_size(log) - 2);
  EXPECT_EQ(recover().entries.size(), 2U);
}

TEST_F(WalMarks, ASnapshotIsNeverCutOff) {
  const std::string earlier = write(1);
  write(1, true);
  put_text(mark, earlier);
  fs::resize_file(log, kWalHeaderSize + 10);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "was durable", refusal());
}

// The kernel counts the bytes that a process has asked it to write.
TEST_F(WalMarks, RecoveryWritesABatchAgainWhoseSyncMayHaveFailed) {
  constexpr std::size_t kBatch = 100'000;
  const auto bytes_written = [] {
    const std::string counts = text_in("/proc/self/io");
    return std::stoull(counts.substr(counts.find("wchar:") + 6));
  };
  {
    WalRecovery recovery;
    WalFile file(folder.path(), {"cluster", 1}, recovery);
    WalEncoder encoder({"cluster", 1}, recovery);
    encoder.append(Bytes(kBatch));
    file.suffer(DiskFaults({{DiskFaultKind::kSyncError, {}, std::chrono::hours(1)}}));
    ASSERT_EQ(file.write(encoder.take()), WalStatus::kFailed);
  }
  for (const bool is_in_doubt : {true, false}) {
    const auto before = bytes_written();
    EXPECT_EQ(recover().entries.size(), 1U);
    EXPECT_EQ(bytes_written() - before > kBatch, is_in_doubt);
  }
}

TEST_F(WalMarks, ALossIsAcceptedOnceAndItsEvidenceStays) {
  const std::string consent = folder.file("accept-loss");
  for (const std::size_t kept : {2U, 0U}) {
    write(4);
    fs::resize_file(log, kWalHeaderSize + kept * (kWalRecordHeader + 5) + 7);
    const std::string damaged = text_in(log);
    EXPECT_PRED_FORMAT2(testing::IsSubstring, "create the file " + consent, refusal());
    put_text(consent, "");
    const WalRecovery recovery = recover();
    EXPECT_EQ(recovery.entries.size(), kept);
    EXPECT_TRUE(recovery.is_copy) << "it has forgotten promises";
    EXPECT_EQ(text_in(log + (kept == 2 ? ".damaged" : ".damaged-2")), damaged);
    EXPECT_FALSE(fs::exists(consent));
  }
}

TEST_F(WalMarks, ACopyIsOneUntilItIsWrittenTo) {
  write(1);
  EXPECT_FALSE(recover().is_copy);
  const test::TempFolder backup;
  fs::copy(folder.path(), backup.path());
  for (const bool is_overwritten_in_place : {true, false}) {
    write(1);
    EXPECT_FALSE(recover().is_copy);
    if (!is_overwritten_in_place) fs::remove_all(folder.path());
    fs::copy(backup.path(), folder.path(), fs::copy_options::overwrite_existing | fs::copy_options::recursive);
    EXPECT_TRUE(recover().is_copy);
    EXPECT_TRUE(recover().is_copy);
  }
}

}  // namespace
}  // namespace parley::tcp
