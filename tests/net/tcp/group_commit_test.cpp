// Batches that a thread of their own makes durable.
#include "net/tcp/group_commit.hpp"

#include <algorithm>
#include <functional>
#include <gtest/gtest.h>
#include <string>

#include "tests/net/tcp/full_disk.hpp"
#include "tests/net/tcp/temp_folder.hpp"

namespace parley::tcp::group_commit_testing {
namespace {

using test::FullDisk;
using test::TempFolder;

const WalIdentity kOwner{"cluster", 3};

struct Committed {
  WalStatus status = WalStatus::kOk;
  std::uint64_t sequence = 0;
  int calls = 0;
};

bool run_until(boost::asio::io_context& io, const std::function<bool()>& wanted) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (!wanted() && std::chrono::steady_clock::now() < deadline) {
    io.restart();
    io.run_one_for(std::chrono::milliseconds(100));
  }
  return wanted();
}

TEST(GroupCommit, ManyEntriesShareFewSyncsAndAllSurvive) {
  const TempFolder folder;
  WalRecovery recovery;
  constexpr std::uint64_t kEntries = 5000;
  {
    boost::asio::io_context io;
    Committed last;
    WalFile file(folder.path(), kOwner, recovery);
    GroupCommit log(io, std::move(file), kOwner, recovery, [&](WalStatus status, std::uint64_t sequence) {
      EXPECT_GT(sequence, last.sequence) << "reports come in order";
      last = {status, sequence, last.calls + 1};
    });
    for (std::uint64_t i = 1; i <= kEntries; ++i) {
      EXPECT_EQ(log.append(as_bytes(std::to_string(i))), i);
      if (i % 50 == 0) io.poll();
    }
    ASSERT_TRUE(run_until(io, [&] { return last.sequence == kEntries; }));
    EXPECT_LE(log.metrics().syncs, kEntries / 50 + 1);
    EXPECT_EQ(log.metrics().waiting, 0U);
    (void)log.append(as_bytes("written by the destructor"));
  }
  const Wal wal(folder.path(), kOwner, recovery);
  ASSERT_EQ(recovery.entries.size(), kEntries + 1);
  for (std::uint64_t i = 1; i <= kEntries; ++i)
    EXPECT_TRUE(std::ranges::equal(recovery.entries[i - 1], as_bytes(std::to_string(i)))) << i;
}

TEST(GroupCommit, WhatNobodyWaitsForIsWrittenWithTheNext) {
  const TempFolder folder;
  WalRecovery recovery;
  {
    boost::asio::io_context io;
    Committed last;
    WalFile file(folder.path(), kOwner, recovery);
    GroupCommit log(io, std::move(file), kOwner, recovery, [&](WalStatus status, std::uint64_t sequence) {
      last = {status, sequence, last.calls + 1};
    });
    EXPECT_EQ(log.append_idly(as_bytes("1")), 1U);
    io.poll();
    EXPECT_EQ(log.metrics().waiting, 1U);
    (void)log.append(as_bytes("2"));
    ASSERT_TRUE(run_until(io, [&] { return last.sequence == 2; }));
    EXPECT_EQ(log.metrics().syncs, 1U);
    (void)log.append_idly(as_bytes("3"));
    log.write_soon();
    ASSERT_TRUE(run_until(io, [&] { return last.sequence == 3; }));
    (void)log.append_idly(Bytes(std::size_t{1} << 17));  // much
    ASSERT_TRUE(run_until(io, [&] { return last.sequence == 4; }));
    (void)log.append_idly(as_bytes("written by the destructor"));
  }
  const Wal wal(folder.path(), kOwner, recovery);
  EXPECT_EQ(recovery.entries.size(), 5U);
}

TEST(GroupCommit, RetriesWhenThereIsRoomAgain) {
  const TempFolder folder;
  WalRecovery recovery;
  boost::asio::io_context io;
  Committed last;
  WalFile file(folder.path(), kOwner, recovery);
  GroupCommit log(io, std::move(file), kOwner, recovery, [&](WalStatus status, std::uint64_t sequence) {
    last = {status, sequence, last.calls + 1};
  });
  {
    const FullDisk full(1000);
    (void)log.append(Bytes(5000));
    ASSERT_TRUE(run_until(io, [&] { return last.calls >= 2; }));
    EXPECT_EQ(last.status, WalStatus::kFull);
    EXPECT_EQ(log.metrics().waiting, 1U);
    EXPECT_GE(log.metrics().full, 2U);
  }
  ASSERT_TRUE(run_until(io, [&] { return last.status == WalStatus::kOk; }));
  EXPECT_EQ(log.metrics().full, 0U) << "the disk has room again";
  (void)log.snapshot(as_bytes("snapshot"));
  ASSERT_TRUE(run_until(io, [&] { return last.sequence == 2; }));
}

}  // namespace
}  // namespace parley::tcp::group_commit_testing
