// The oracle is Protobuf itself: its comparison, its text format and its wire format.
#include "parley/protobuf.hpp"

#include <google/protobuf/text_format.h>
#include <google/protobuf/util/message_differencer.h>
#include <gtest/gtest.h>

#include "all_fields.pb.h"
#include "tests/net/tcp/stored_as.hpp"

namespace parley {
namespace {

using all_fields::All;
using google::protobuf::util::MessageDifferencer;

constexpr std::array kFields{"small: 1",
                             "small: 2",
                             "wide: -1",
                             "flag: true",
                             "real: 0.5",
                             "text: 'a'",
                             "blob: 'a'",
                             "colour: GREEN",
                             "colour: BLUE",
                             "maybe: 0",
                             "maybe: 7",
                             "leaf {}",
                             "leaf {number: -3}",
                             "next {next {text: 'b'}}",
                             "numbers: [0]",
                             "numbers: [1, 2]",
                             "numbers: [2, 1]",
                             "texts: ['']",
                             "texts: ['x', 'y']",
                             "leaves {} leaves {text: 'z'}",
                             "colours: [BLUE]",
                             "by_name {key: 'a'}",
                             "by_name {key: 'b' value {number: 1}} by_name {key: 'a'}",
                             "by_number {key: -1 value: 5} by_number {key: 3}",
                             "one {}",
                             "two: 0",
                             "two: 4",
                             "three: ''",
                             "three: 'c'",
                             ""};

All parsed(const std::string& text) {
  All message;
  EXPECT_TRUE(google::protobuf::TextFormat::MergeFromString(text, &message)) << text;
  return message;
}

TEST(ProtobufValues, AreEqualAndHashAlikeExactlyWhenProtobufSaysSo) {
  for (const char* first : kFields)
    for (const char* second : kFields) {
      const All a = parsed(first);
      const All b = parsed(second);
      const bool is_same = MessageDifferencer::Equals(a, b);
      EXPECT_EQ(equal(a, b), is_same) << first << " / " << second;
      EXPECT_EQ(hash128(a) == hash128(b), is_same) << first << " / " << second;
      EXPECT_EQ(encode(a) == encode(b), is_same) << first << " / " << second;
    }
}

TEST(ProtobufValues, AStoredOneIsReadByAChangedSchemaAsProtobufWouldReadIt) {
  Rng rng(1);
  for (int round = 0; round < 300; ++round) {
    All message;
    for (int part = 0; part < 6; ++part) message.MergeFrom(parsed(kFields.at(rng.below(kFields.size()))));
    all_fields::Later wanted;
    ASSERT_TRUE(wanted.ParseFromString(message.SerializeAsString()));
    wanted.DiscardUnknownFields();
    const auto read = tcp::test::stored_as<all_fields::Later>(message);
    ASSERT_TRUE(read) << read.error();
    EXPECT_TRUE(MessageDifferencer::Equals(*read, wanted)) << message.DebugString() << read->DebugString();
  }
}

TEST(ProtobufValues, AStoredOneIsRefusedWhereProtobufWouldMisreadIt) {
  EXPECT_EQ(tcp::test::stored_as<all_fields::Renumbered>(parsed("leaf {number: 7}").leaf()).error(),
            "number: it no longer has the number 1");
  EXPECT_EQ(tcp::test::stored_as<all_fields::Retyped>(parsed("real: 0.5")).error(), "real: its type has changed");
}

TEST(ProtobufValues, SurviveTheCodecAndTheWireWhateverIsDecoded) {
  Rng rng(1);
  std::size_t changed = 0;
  for (int round = 0; round < 2000; ++round) {
    All message;
    for (int part = 0; part < 6; ++part) message.MergeFrom(parsed(kFields.at(rng.below(kFields.size()))));
    Bytes bytes = encode(message);
    ASSERT_TRUE(MessageDifferencer::Equals(decode<All>(bytes).value.value(), message)) << message.DebugString();
    bytes.at(1 + rng.below(bytes.size() - 1)) = static_cast<std::byte>(rng.below(3));
    const std::optional<All> other = decode<All>(bytes).value;
    if (!other) continue;
    EXPECT_EQ(encode(*other), bytes);
    All copy;
    ASSERT_TRUE(copy.ParseFromString(other->SerializeAsString()));
    EXPECT_EQ(encode(copy), bytes);
    changed += equal(copy, message) ? 0U : 1U;
  }
  EXPECT_GT(changed, 100U);
  EXPECT_TRUE(MessageDifferencer::Equals(All::default_instance(), All()));
}

TEST(ProtobufValues, AMapIsEncodedByAscendingKey) {
  All ascending;
  All descending;
  for (int key = 0; key < 50; ++key) {
    (*ascending.mutable_by_number())[key - 25] = 1;
    (*descending.mutable_by_number())[24 - key] = 1;
  }
  EXPECT_EQ(encode(ascending), encode(descending));
}

TEST(ProtobufValues, ShowTheirFields) {
  const std::string text = to_text(parsed("colour: BLUE leaf {number: -3} two: 4 by_number {key: 3 value: 5}"));
  for (const char* part : {"colour: BLUE", "leaf: Leaf{number: -3, text: \"\"}", "maybe: none", "by_number: {3: 5}",
                           "body: two{value: 4}"})
    EXPECT_NE(text.find(part), std::string::npos) << text;
}

TEST(ProtobufValues, UnknownFieldsAreRefused) {
  all_fields::Leaf leaf;
  ASSERT_TRUE(leaf.ParseFromString(parsed("flag: true").SerializeAsString()));
  EXPECT_THROW(static_cast<void>(hash64(leaf)), EnvironmentError);
}

}  // namespace
}  // namespace parley
