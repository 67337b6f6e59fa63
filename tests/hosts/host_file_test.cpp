// Inventories give the logins that ansible-core 2.14 gives.
#include <gtest/gtest.h>

#include "deploy/fleet/host_list.hpp"
#include "support/error.hpp"

namespace parley::cli::hosts {
namespace {

// Or the place of the error.
std::string logins(const std::string& text) {
  std::string all;
  try {
    for (const deploy::hosts::Host& host : deploy::hosts::parse_host_file(text, "list"))
      all += host.user + "@" + host.name + " ";
  } catch (const InputError& error) {
    return error.place();
  }
  return all;
}

TEST(HostFiles, DepthThenPriorityThenNameDecideBetweenGroups) {
  const std::string both = "[a]\nh\n[b]\nh\n[b:vars]\nansible_user=b\n[a:vars]\nansible_user=a\n";
  EXPECT_EQ(logins(both), "b@h ");
  EXPECT_EQ(logins(both + "ansible_group_priority=2\n"), "a@h ");
  EXPECT_EQ(logins(both + "ansible_group_priority=2\n[a:children]\nb\n"), "b@h ");
  EXPECT_EQ(logins(both + "[c:children]\na\n"), "a@h ");
  EXPECT_EQ(logins("h ansible_user=own\n" + both), "own@h ");
  EXPECT_EQ(logins("g\nh\n[a]\nh\n[ungrouped:vars]\nansible_user=u\n"), "u@g @h ");
}

TEST(HostFiles, StridesEscapesAndComments) {
  EXPECT_EQ(logins("[a]\nn[08:12:2]\nm[a:d:3]\n"), "@n08 @n10 @n12 @ma @md ");
  EXPECT_EQ(logins(R"(h note="a \" b" ansible_user=u ansible_connection=smart)"), "u@h ");
  EXPECT_EQ(logins("; it's a comment\nh\n[all:vars]\nnote=it's\n"), "@h ");
}

TEST(HostFiles, MistakesAreNotSkipped) {
  for (const std::string mistake : {"[wbe:vars]\nansible_user=u", "g note='a ansible_user=u", "[db] g", "n[1:3:0]",
                                    "g ansible_private_key_file='{{ key }}'", "[a:children]\nb\n[b:children]\na"})
    EXPECT_EQ(logins("[web]\nh\n" + mistake), "line 3") << mistake;
  EXPECT_EQ(logins("[web]\nh\n[a:children]\nwbe"), "line 4");
}

}  // namespace
}  // namespace parley::cli::hosts
