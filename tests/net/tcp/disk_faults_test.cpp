// What a log makes of the faults that a plan gives its disk.
#include "net/tcp/disk_faults.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "net/tcp/wal.hpp"
#include "tests/net/tcp/temp_folder.hpp"

namespace {

std::atomic<bool> next_sync_fails{false};

}  // namespace

// In place of the system's, for this program: as of a disk with a bad block.
extern "C" int fdatasync(int descriptor) {
  if (!next_sync_fails.exchange(false)) return static_cast<int>(::syscall(SYS_fdatasync, descriptor));
  errno = EIO;
  return -1;
}

namespace parley::tcp {
namespace {

using test::TempFolder;

const WalIdentity kDiskOwner{"cluster", 3};

TEST(DiskFaults, SuffersAFullDiskAndGoesOnAfterIt) {
  const TempFolder folder;
  WalRecovery recovery;
  WalFile file(folder.path(), kDiskOwner, recovery);
  WalEncoder encoder(kDiskOwner, recovery);
  (void)encoder.append(as_bytes("one"));
  const WalBatch batch = encoder.take();
  file.suffer(DiskFaults({{DiskFaultKind::kFull, {}, std::chrono::hours(1)}}));
  EXPECT_EQ(file.write(batch), WalStatus::kFull);
  file.suffer(DiskFaults({{DiskFaultKind::kFull, std::chrono::hours(1), std::chrono::hours(2)}}));
  EXPECT_EQ(file.write(batch), WalStatus::kOk) << "not yet";
}

TEST(DiskFaults, AFailedSyncIsFinal) {
  const TempFolder folder;
  WalRecovery recovery;
  WalFile file(folder.path(), kDiskOwner, recovery);
  WalEncoder encoder(kDiskOwner, recovery);
  (void)encoder.append(as_bytes("one"));
  const WalBatch batch = encoder.take();
  file.suffer(DiskFaults({{DiskFaultKind::kSyncError, {}, std::chrono::hours(1)}}));
  EXPECT_EQ(file.write(batch), WalStatus::kFailed);
  file.suffer(DiskFaults());
  EXPECT_EQ(file.write(batch), WalStatus::kFailed);
}

// The first sync may be that of the room which the log reserves: the disk's word counts there as anywhere.
TEST(DiskFaults, AnySyncThatFailsIsFinal) {
  const TempFolder folder;
  WalRecovery recovery;
  WalFile file(folder.path(), kDiskOwner, recovery);
  WalEncoder encoder(kDiskOwner, recovery);
  (void)encoder.append(as_bytes("one"));
  const WalBatch batch = encoder.take();
  next_sync_fails = true;
  EXPECT_EQ(file.write(batch), WalStatus::kFailed);
  EXPECT_FALSE(next_sync_fails);
  EXPECT_EQ(file.write(batch), WalStatus::kFailed);
}

TEST(DiskFaults, ATornWriteEndsTheProcessAndIsCutOff) {
  const TempFolder folder;
  const auto write_torn = [&] {
    WalRecovery recovery;
    WalFile file(folder.path(), kDiskOwner, recovery);
    WalEncoder encoder(kDiskOwner, recovery);
    (void)encoder.append(as_bytes("whole"));
    if (file.write(encoder.take()) != WalStatus::kOk) ::_exit(2);
    file.suffer(DiskFaults({{DiskFaultKind::kTornWrite, {}, std::chrono::hours(1)}}));
    (void)encoder.append(as_bytes("torn"));
    (void)file.write(encoder.take());
  };
  EXPECT_EXIT(write_torn(), ::testing::KilledBySignal(SIGKILL), "");
  WalRecovery recovery;
  const WalFile file(folder.path(), kDiskOwner, recovery);
  ASSERT_EQ(recovery.entries.size(), 1U);
  EXPECT_TRUE(std::ranges::equal(recovery.entries.front(), as_bytes("whole")));
  EXPECT_GT(recovery.cut_bytes, 0U);
}

}  // namespace
}  // namespace parley::tcp
