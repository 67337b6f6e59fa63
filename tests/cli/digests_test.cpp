// The adversary computes the digests that a real one could, and no others.
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

class Digests : public ScriptFixture {
 protected:
  void expect(int status, const std::string& use, const std::string& property) const {
    folder_.write("e.json", R"({"protocol": "digests", "n": 3, "t": 1, "attack": {"pin": ["all"]}, "properties": [")" +
                                property + R"("], "parameters": {"use": ")" + use + R"("}})");
    expect_status(status, "parley attack e.json --effort 1 --threads 1 --source $SOURCE/tests/cli/digests");
  }
};

TEST_F(Digests, ATagIsForgedOnlyWithItsKey) {
  expect(0, "drawn_key", "silence");
  expect(0, "configured_key", "silence");
  expect(1, "leaked_key", "silence");
}

TEST_F(Digests, ADigestFitsThatIsCheckedInALaterStep) {
  expect(1, "on_timer", "silence");
  expect(1, "header_first", "silence");
}

TEST_F(Digests, FloodsFillPoolsWithAnyKindOfKey) {
  for (const std::string use : {"pool_of_digests", "pool_of_texts", "pool_of_checkpoints", "second_pool"})
    expect(1, use, "bounded_memory");
  expect(0, "on_timer", "bounded_memory");
}

TEST_F(Digests, AnInvariantAboutAnUnsignedTypeIsRefused) {
  expect_output(2, R"(cp -r $SOURCE/tests/cli/digests .
sed -i 's/kInvariants{/&signs_once<Key, \&Key::bits>("one_key"), /' digests/digests.hpp
echo '{"protocol": "digests", "n": 3, "t": 1}' >e.json
parley simulate e.json --source digests)",
                "invariant one_key");
}

}  // namespace
}  // namespace parley::cli
