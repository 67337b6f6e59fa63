// Each service gives what it promises, and the weak ones give no more.
#include "net/foreign/services.hpp"

#include <gtest/gtest.h>

#include "net/foreign/json_scan.hpp"

namespace parley::foreign {
namespace {

class ForeignServices : public testing::Test {
 protected:
  std::string call(const std::string& node, const std::string& service, const std::string& members, const char* field) {
    choices_.begin_step();
    const Message reply = serve(services_, {R"({"msg_id":7,"key":"k",)" + members + "}", node, service}, choices_);
    EXPECT_EQ(member_of(reply.body, "in_reply_to"), "7");
    EXPECT_EQ(reply.dest, node);
    return std::string(member_of(reply.body, field));
  }
  void write(const std::string& node, const std::string& service, int value) {
    EXPECT_EQ(call(node, service, R"("type":"write","value":)" + std::to_string(value), "type"), R"("write_ok")");
  }
  std::int64_t read(const std::string& node, const std::string& service) {
    return integer_of(call(node, service, R"("type":"read")", "value")).value_or(0);
  }

 private:
  Services services_;
  Rng rng_{1};
  Choices choices_{rng_};
};

TEST_F(ForeignServices, LinKvComparesValuesAndNotTheirSpelling) {
  EXPECT_EQ(call("n0", "lin-kv", R"("type":"read")", "code"), "20");
  EXPECT_EQ(call("n0", "lin-kv", R"("type":"cas","from":1,"to":2)", "code"), "20");
  EXPECT_EQ(call("n0", "lin-kv", R"("type":"cas","to":{"a":1,"b":[2]},"create_if_not_exists":true)", "code"), "");
  EXPECT_EQ(call("n1", "lin-kv", R"("type":"cas","from":{"a":1},"to":3)", "code"), "22");
  EXPECT_EQ(call("n1", "lin-kv", R"("type":"cas","from":{ "b":[2.0], "\u0061":1 },"to":3)", "code"), "");
  EXPECT_EQ(read("n0", "lin-kv"), 3);
  EXPECT_EQ(call("n0", "lin-kv", R"("type":"ts")", "code"), "10");
}

TEST_F(ForeignServices, SeqKvIsStaleButMonotonic) {
  std::int64_t last = 0;
  int stale = 0;
  for (int value = 1; value <= 200; ++value) {
    write("n0", "seq-kv", value);
    EXPECT_EQ(read("n0", "seq-kv"), value);
    if (value % 50 > 5) continue;
    const std::int64_t seen = read("n1", "seq-kv");
    EXPECT_GE(seen, last);
    last = seen;
    stale += seen < value ? 1 : 0;
  }
  EXPECT_GT(stale, 0);
}

TEST_F(ForeignServices, LwwKvMissesOwnWritesButConverges) {
  int stale = 0;
  for (int value = 1; value <= 50; ++value) {
    write("n0", "lww-kv", value);
    stale += read("n0", "lww-kv") < value ? 1 : 0;
  }
  EXPECT_GT(stale, 0);
  for (int round = 0; round < 50; ++round) read("n0", "lww-kv");
  EXPECT_EQ(read("n1", "lww-kv"), 50);
}

TEST_F(ForeignServices, TimestampsIncrease) {
  EXPECT_EQ(call("n0", "lin-tso", R"("type":"ts")", "ts"), "0");
  EXPECT_EQ(call("n1", "lin-tso", R"("type":"ts")", "ts"), "1");
}

}  // namespace
}  // namespace parley::foreign
