// What a node does before it serves: durable folders, its own name, its key, and the rules of its cluster file.
#include <cerrno>
#include <filesystem>
#include <gtest/gtest.h>
#include <set>
#include <sys/stat.h>

#include "deploy/node/cluster_rules.hpp"
#include "net/tcp/await_name.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/file.hpp"
#include "support/error.hpp"
#include "tests/net/tcp/temp_folder.hpp"

namespace parley::tcp {
namespace {

TEST(StartUp, SyncsEveryFolderAboveTheLog) {
  const test::TempFolder folder;
  const std::string data = folder.file("a/b/data/");
  std::filesystem::create_directories(data);
  std::set<std::string> synced;
  EXPECT_TRUE(sync_ancestors(data, [&](const std::string& path) { return synced.insert(path).second; }));
  for (const char* above : {"a/b", "a", "."})
    EXPECT_TRUE(synced.contains(std::filesystem::canonical(folder.file(above)))) << above;
  EXPECT_FALSE(sync_ancestors(data, [](const std::string&) { return errno = EIO, false; }));
}

TEST(StartUp, RetriesItsOwnName) {
  int attempts = 0;
  const auto second_time = [&](const std::string&) { return ++attempts == 2; };
  const auto always = [](double) { return true; };
  const auto never = [](double) { return false; };
  EXPECT_TRUE(await_name("pod", always, second_time));
  EXPECT_FALSE(await_name("pod", never, second_time));
  EXPECT_TRUE(await_name("127.0.0.1", never));
}

TEST(StartUp, AcceptsAKeyAsKubernetesMountsIt) {
  const test::TempFolder folder;
  const std::string path = folder.file("key");
  const Identity identity = Identity::generate();
  identity.save(path);
  ASSERT_EQ(::chmod(path.c_str(), 0440), 0);
  EXPECT_EQ(Identity::load(path).public_key(), identity.public_key());
  for (const mode_t mode : {0444U, 0460U, 0640U}) {
    ASSERT_EQ(::chmod(path.c_str(), mode), 0);
    EXPECT_THROW(Identity::load(path), InputError);
  }
}

TEST(StartUp, FindsOverridesAndIgnoresThemForTheQuorum) {
  Cluster cluster;
  cluster.protocol = "raft";
  cluster.node_count = 7;
  cluster.parameters = {{"t", 1}, {"commit_quorum", 1}, {"vote_quorum", 0}, {"pre_vote", true}};
  EXPECT_EQ(deploy::unsafe_overrides(cluster), std::vector<std::string>{"commit_quorum=1"});
  EXPECT_EQ(deploy::quorum_of(cluster), 4U);
  cluster.protocol = "pbft";
  EXPECT_EQ(deploy::quorum_of(cluster), 5U);
  cluster.protocol = "bracha";
  EXPECT_EQ(deploy::quorum_of(cluster), 6U);
}

}  // namespace
}  // namespace parley::tcp
