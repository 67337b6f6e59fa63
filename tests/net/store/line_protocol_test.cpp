// What a line asks, and how answers are written.
#include "net/store/gateway/line_protocol.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <string>

namespace parley::store {
namespace {

Request request_of(std::string_view line) {
  const Line parsed = parse_line(line);
  const auto* error = std::get_if<LineError>(&parsed);
  EXPECT_EQ(error, nullptr) << line << ": " << error->why;
  const auto* request = std::get_if<Request>(&parsed);
  return request == nullptr ? Request{} : *request;
}

std::string error_of(std::string_view line) {
  const Line parsed = parse_line(line);
  const auto* error = std::get_if<LineError>(&parsed);
  return error == nullptr ? std::string() : error->why;
}

TEST(LineProtocol, ReadsEachRequest) {
  EXPECT_EQ(request_of("GET colour").call, Call::kGet);
  EXPECT_EQ(request_of("GET colour").text, (problems::TextOperation{"colour", "", ""}));
  EXPECT_EQ(request_of(" SET  colour \"light blue\" ").text, (problems::TextOperation{"colour", "light blue", ""}));
  EXPECT_EQ(request_of("DEL colour").text, (problems::TextOperation{"colour", "", ""}));
  EXPECT_EQ(request_of("DEL colour").call, Call::kPut);
  EXPECT_EQ(request_of("CAS colour \"\" red").call, Call::kCompareAndSet);
  EXPECT_EQ(request_of("CAS colour \"\" red").text, (problems::TextOperation{"colour", "red", ""}));
  EXPECT_EQ(std::get<LineCommand>(parse_line("PING")), LineCommand::kPing);
  EXPECT_EQ(std::get<LineCommand>(parse_line("QUIT")), LineCommand::kQuit);
}

TEST(LineProtocol, SaysWhatItExpects) {
  EXPECT_EQ(error_of(""), "expected GET, SET, CAS, DEL, PING or QUIT");
  EXPECT_EQ(error_of("get colour"), "expected GET, SET, CAS, DEL, PING or QUIT");
  EXPECT_EQ(error_of("SET colour"), "expected SET key value");
  EXPECT_EQ(error_of("CAS colour red"), "expected CAS key old new");
  for (const char* const empty : {"SET colour \"\"", "CAS colour red \"\""})
    EXPECT_EQ(error_of(empty), "expected a value that is not empty; DEL removes a key");
  for (const char* const broken : {"SET colour \"red", "SET colour \"red\"blue", "SET colour \"\\x\""})
    EXPECT_TRUE(error_of(broken).starts_with("expected words")) << broken;
}

TEST(LineProtocol, WritesAnswers) {
  EXPECT_EQ(format_answer(Call::kGet, {true, 0, "red"}), "VALUE red");
  EXPECT_EQ(format_answer(Call::kGet, {true, 0, ""}), "NONE");
  EXPECT_EQ(format_answer(Call::kGet, {true, 0, "light blue"}), "VALUE \"light blue\"");
  EXPECT_EQ(format_answer(Call::kPut, {true, 0, "red"}), "OK");
  EXPECT_EQ(format_answer(Call::kCompareAndSet, {false, 0, "red"}), "FAILED red");
  EXPECT_EQ(format_answer(Call::kCompareAndSet, {false, 0, ""}), "FAILED NONE");
  EXPECT_EQ(format_answer(Call::kCompareAndSet, {false, 0, "NONE"}), "FAILED \"NONE\"");
}

// Whatever a key holds can be written back as it was read.
TEST(LineProtocol, ValuesSurviveBothWays) {
  EXPECT_TRUE(rc::check("any text of ASCII", [] {
    const auto text = *rc::gen::nonEmpty(rc::gen::container<std::string>(rc::gen::inRange<char>(0, 127)));
    const std::string answer = format_answer(Call::kGet, {true, 0, text});
    RC_ASSERT(answer.starts_with("VALUE "));
    RC_ASSERT(answer.find('\n') == std::string::npos);
    const Line again = parse_line("SET key " + answer.substr(6));
    RC_ASSERT(std::get<Request>(again).text.value == text);
  }));
}

}  // namespace
}  // namespace parley::store
