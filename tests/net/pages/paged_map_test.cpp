// PagedMap against std::map, and the large maps' way through the log and between nodes.
#include "protocols/core/pages/paged_map.hpp"

#include <fstream>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "net/tcp/cluster.hpp"
#include "net/tcp/pages/page_transfer.hpp"
#include "net/tcp/wal.hpp"
#include "protocols/core/codec.hpp"
#include "protocols/core/equal.hpp"
#include "protocols/core/print.hpp"
#include "support/error.hpp"
#include "tests/net/tcp/temp_folder.hpp"

namespace parley::tcp::test {
namespace {

using PlainMap = std::map<std::string, std::string>;

RC_GTEST_PROP(PagedMap, BehavesLikeStdMapAndItsDigestIgnoresHistory, (std::uint64_t seed)) {
  Rng rng(seed);
  PagedMap map;
  PlainMap plain;
  std::pair<PagedMap, PlainMap> copies;
  for (int step = 0; step < 600; ++step) {
    const std::string key = std::to_string(seed % 1000 * 1000 + rng.below(200));
    RC_ASSERT(map.contains(key) == plain.contains(key));
    if (rng.chance(0.4)) {
      map.erase(key);
      plain.erase(key);
    } else {
      map.insert_or_assign(key, plain[key] = std::string(rng.below(rng.chance(0.3) ? 5000 : 50), 'v'));
    }
    if (rng.chance(0.02)) copies = {map, plain};
    if (rng.chance(0.002) && !map.empty()) static_cast<void>(map.root()->digest());
  }
  RC_ASSERT(encode(map) == encode(plain));
  RC_ASSERT(encode(copies.first) == encode(copies.second));
  RC_ASSERT(hash64(map) == hash64(plain));
  RC_ASSERT(parley::to_text(map) == parley::to_text(plain));
  const PagedMap decoded = decode<PagedMap>(encode(plain)).value.value();
  RC_ASSERT(equal(decoded, map));
  RC_ASSERT(decoded.root()->digest() == map.root()->digest());
}

TEST(PagedMap, RefusesUnorderedKeys) {
  const std::vector<pages::Entry> entries{{"b", "1"}, {"a", "2"}};
  EXPECT_EQ(decode<PagedMap>(encode(entries)).reject, CodecReject::kNotCanonical);
  EXPECT_EQ(pages::make_page({0, entries, {}}, {}, {}), nullptr);
}

PagedMap large_map(char letter, std::size_t value_bytes = 1000) {
  PagedMap map;
  for (int key = 0; !map.is_large(); ++key) map.insert_or_assign(std::to_string(key), std::string(value_bytes, letter));
  return map;
}

// Replicas certify it, and logs refer to it.
TEST(PagedMap, TheDigestIsPinned) {
  EXPECT_EQ(hash64(large_map('a').root()->digest()), 8123035397393410851U);
}

struct Holder {
  PagedMap small;
  std::map<int, PagedMap> versions;
};

TEST(LargeMaps, AreDetachedAndAttachedByPosition) {
  const Holder whole{{}, {{1, large_map('a')}}};
  Holder rest = whole;
  MapFinder finder;
  const LargeMaps maps = finder.detach(reflect::ref(rest));
  EXPECT_FALSE(finder.has_large(reflect::const_ref(rest)));
  EXPECT_TRUE(finder.attach(reflect::ref(rest), maps));
  EXPECT_TRUE(equal(rest, whole));
  rest.versions.clear();
  EXPECT_FALSE(finder.attach(reflect::ref(rest), maps));
}

TEST(MaxState, OnlyAStoreAcceptsLargeTransfersByDefault) {
  Cluster cluster;
  cluster.id = "one";
  cluster.keys = {Identity::generate().public_key()};
  cluster.addresses = {{"127.0.0.1", 1}};
  cluster.node_count = 1;
  const auto max_state = [&] { return parse_cluster(to_json(cluster).dump(), "cluster.json").max_state; };
  EXPECT_EQ(max_state(), 0U);
  cluster.parameters["text_bytes"] = 100;
  EXPECT_EQ(max_state(), Cluster::kDefaultMaxState);
  cluster.max_state = 4096;
  EXPECT_EQ(max_state(), 4096U);
}

class PagedLog : public testing::Test {
 protected:
  void reopen() {
    file_.reset();
    WalRecovery recovery;
    file_.emplace(folder_.path(), WalIdentity{"pages", 0}, recovery);
    encoder_.emplace(WalIdentity{"pages", 0}, recovery);
  }
  void write(const PagedMap& map, bool is_snapshot) {
    static_cast<void>(is_snapshot ? encoder_->snapshot({}) : encoder_->append({}));
    encoder_->refer_to(map);
    ASSERT_EQ(file_->write(encoder_->take()), WalStatus::kOk);
  }
  std::uintmax_t page_bytes() const {
    std::uintmax_t bytes = 0;
    for (const auto& entry : std::filesystem::directory_iterator(folder_.path()))
      bytes += entry.path().extension() == ".dat" ? entry.file_size() : 0;
    return bytes;
  }

  TempFolder folder_;
  std::optional<WalFile> file_;
  std::optional<WalEncoder> encoder_;
};

TEST_F(PagedLog, WritesOnlyChangedPagesAndSurvivesATornTail) {
  reopen();
  PagedMap map = large_map('a');
  write(map, false);
  const PagedMap before = map;
  const std::uintmax_t first = page_bytes();
  map.insert_or_assign("77", "changed");
  write(map, false);
  EXPECT_LT(page_bytes() - first, first / 50);
  std::filesystem::resize_file(folder_.file("pages-1.dat"), page_bytes() - 1);
  reopen();
  EXPECT_TRUE(equal(file_->pages().load(before.root()->digest()), before));
  file_->pages().end_recovery();
  write(map, false);
  reopen();
  EXPECT_TRUE(equal(file_->pages().load(map.root()->digest()), map));
}

TEST_F(PagedLog, RefusesADamagedPage) {
  reopen();
  const PagedMap map = large_map('a');
  write(map, true);
  std::fstream(folder_.file("pages-1.dat"), std::ios::in | std::ios::out).seekp(100).put('?');
  reopen();
  EXPECT_THROW(file_->pages().load(map.root()->digest()), InputError);
}

TEST_F(PagedLog, DropsGarbageAndKeepsWhatIsLive) {
  reopen();
  PagedMap map = large_map('a', 100'000);
  for (std::size_t round = 0; round < 70; ++round) {
    map.insert_or_assign("big", std::string((std::size_t{1} << 20U) + round, 'b'));
    write(map, file_->pages().take_snapshot_request());
  }
  EXPECT_LT(page_bytes(), std::uintmax_t{32} << 20U);
  reopen();
  EXPECT_TRUE(equal(file_->pages().load(map.root()->digest()), map));
}

// Process 0 receives from 1 and 2.
class Transfers : public testing::Test {
 protected:
  struct Payload {
    ProcessId from;
    ProcessId to;
    Bytes bytes;
  };

  void SetUp() override {
    for (ProcessId self{0}; self.value < 3; ++self.value)
      nodes_.emplace_back(PageTransfer::Limits{std::size_t{1} << 18U, std::uint64_t{1} << 30U},
                          PageTransfer::Callbacks{[this, self](ProcessId to, ByteView bytes) {
                                                    network_.push_back({self, to, {bytes.begin(), bytes.end()}});
                                                  },
                                                  [this](world::MessageKey, ByteView, LargeMaps maps) {
                                                    delivered_.push_back(maps.at(0).map);
                                                  },
                                                  [this](ProcessId) { ++malformed_; }, [] {}});
  }
  bool offer(std::uint32_t from, const PagedMap& map) {
    if (!nodes_[from].offer({0}, {{0, map}})) return false;
    network_.push_back({{from}, {0}, encode_reference({{0, map}}, {})});
    return true;
  }
  // Returns the bytes carried.
  std::size_t run(int max_payloads = 10'000) {
    std::size_t bytes = 0;
    for (; !network_.empty() && max_payloads > 0; --max_payloads, network_.pop_front()) {
      const Payload& payload = network_.front();
      EXPECT_LE(payload.bytes.size(), std::size_t{1} << 18U);
      bytes += payload.bytes.size();
      nodes_[payload.to.value].receive({payload.from, 0}, payload.bytes);
    }
    return bytes;
  }
  void tick(int count) {
    for (; count > 0; --count) nodes_[0].tick();
  }

  PagedMap map_ = large_map('a');
  std::vector<PageTransfer> nodes_;
  std::deque<Payload> network_;
  std::vector<PagedMap> delivered_;
  int malformed_ = 0;
};

TEST_F(Transfers, TheSecondOneCarriesOnlyTheDifference) {
  ASSERT_TRUE(offer(1, map_));
  EXPECT_FALSE(offer(1, map_));
  EXPECT_GT(run(), PagedMap::kLargeBytes);
  map_.erase("77");
  ASSERT_TRUE(offer(1, map_));
  EXPECT_LT(run(), PagedMap::kLargeBytes / 50);
  EXPECT_TRUE(equal(delivered_.at(1), map_));
}

TEST_F(Transfers, SurviveLostRepeatedAndForgedReplies) {
  ASSERT_TRUE(offer(1, map_));
  run(12);
  network_.front().bytes[10] ^= std::byte{1};
  run();
  EXPECT_TRUE(delivered_.empty());
  tick(4);  // asks twice
  EXPECT_LT(run(), PagedMap::kLargeBytes + (std::size_t{1} << 19U));
  EXPECT_TRUE(equal(delivered_.at(0), map_));
}

TEST_F(Transfers, AStallingPeerLosesItsTurnAndItsPagesAreKept) {
  ASSERT_TRUE(offer(1, map_));
  run(30);
  network_.clear();
  ASSERT_TRUE(offer(2, map_));
  run();
  EXPECT_TRUE(delivered_.empty());
  tick(16);
  std::erase_if(network_, [](const Payload& payload) { return payload.to.value == 1; });
  EXPECT_LT(run(), PagedMap::kLargeBytes * 2 / 3);
  EXPECT_TRUE(equal(delivered_.at(0), map_));
}

TEST_F(Transfers, AMalformedTreeIsNotDelivered) {
  const auto root = std::make_shared<pages::Page>();
  root->height = pages::kRootHeight;
  root->children.assign(2, map_.root()->children.front());
  ASSERT_TRUE(offer(1, PagedMap(root)));
  run();
  EXPECT_TRUE(delivered_.empty());
  EXPECT_EQ(malformed_, 1);
}

}  // namespace
}  // namespace parley::tcp::test
