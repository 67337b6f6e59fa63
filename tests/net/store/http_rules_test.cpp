// The rules of RFC 9110 and 9112 that the HTTP server applies, and who may use it; without sockets.
#include <fstream>
#include <gtest/gtest.h>

#include "net/http/access.hpp"
#include "net/http/request_reader.hpp"
#include "support/error.hpp"
#include "tests/net/tcp/temp_folder.hpp"

namespace parley::http {
namespace {

// The status of a refusal, or "host path query body". It must not depend on how the bytes are split.
std::string parsed(const std::string& text) {
  const auto in_pieces = [&](std::size_t size) -> std::string {
    RequestReader reader(128, 8);
    const Request& request = reader.request();
    std::string input;
    for (std::size_t at = 0; at < text.size(); at += size) {
      const auto progress = reader.read(input += text.substr(at, size));
      if (progress == RequestReader::Progress::kRefused) return std::to_string(reader.refusal().status);
      if (progress == RequestReader::Progress::kDone)
        return request.host + " " + request.path + " " + request.query + " " + request.body +
               std::string(request.field("origin").value_or(""));
    }
    return "incomplete";
  };
  for (std::size_t size = 1; size < text.size(); ++size) EXPECT_EQ(in_pieces(size), in_pieces(text.size())) << size;
  return in_pieces(text.size());
}

TEST(HttpRules, TargetsAndHosts) {
  EXPECT_EQ(parsed("\r\nGET /a?b HTTP/1.1\r\nhOST: H:80\r\n\r\n"), "h:80 /a b ");
  EXPECT_EQ(parsed("GET HTTP://[::1]:80/a?b/c HTTP/1.1\r\nHost: h\r\n\r\n"), "[::1]:80 /a b/c ");
  EXPECT_EQ(parsed("GET http://g HTTP/1.1\r\nHost: h\r\n\r\n"), "g /  ");
  EXPECT_EQ(parsed("GET / HTTP/1.0\r\n\r\n"), " /  ");
  for (const std::string fields : {"", "Host: a\r\nHost: a\r\n", "Host: a/b\r\n", "Host : a\r\n", "Host: a:b\r\n"})
    EXPECT_EQ(parsed("GET / HTTP/1.1\r\n" + fields + "\r\n"), "400") << fields;
  for (const std::string target : {"a", "*", "http://user@h/", "http:///a"})
    EXPECT_EQ(parsed("GET " + target + " HTTP/1.1\r\nHost: h\r\n\r\n"), "400") << target;
}

TEST(HttpRules, FramingAndLimits) {
  const std::string put = "PUT / HTTP/1.1\r\nHost: h\r\n";
  const std::string chunked = put + "Transfer-Encoding: chunked\r\n";
  EXPECT_EQ(parsed(chunked + "\r\n1\r\na\r\n2;x\r\nbc\r\n0\r\nOrigin: trailer\r\n\r\n"), "h /  abc");
  EXPECT_EQ(parsed(chunked + "Content-Length: 1\r\n\r\n"), "400");
  EXPECT_EQ(parsed(put + "Content-Length: 1\r\nContent-Length: 2\r\n\r\n"), "400");
  EXPECT_EQ(parsed(put + "Transfer-Encoding: gzip\r\n\r\n"), "400");
  EXPECT_EQ(parsed(put + "Transfer-Encoding: gzip, chunked\r\n\r\n"), "501");
  EXPECT_EQ(parsed(put + "Expect: more\r\n\r\n"), "417");
  EXPECT_EQ(parsed(put + "Content-Length: 9\r\n\r\n"), "413");
  EXPECT_EQ(parsed(chunked + "\r\n5\r\naaaaa\r\n5\r\n"), "413");
  EXPECT_EQ(parsed(chunked + "\r\n1;" + std::string(200, 'x')), "431");
  std::string many_fields = put;
  while (many_fields.size() < 400) many_fields += "A: b\r\n";
  EXPECT_EQ(parsed(many_fields), "431");
}

TEST(HttpRules, ResponsesAreDatedAnd304HasNoContent) {
  const std::string text = serialize(error_response(304, "unchanged"), {}, 86'400 + 3723);
  EXPECT_TRUE(text.starts_with("HTTP/1.1 304 Not Modified\r\nDate: Fri, 02 Jan 1970 01:02:03 GMT\r\n")) << text;
  EXPECT_TRUE(text.ends_with("\r\n\r\n")) << text;
}

bool admits(const std::string& host, const std::string& origin, bool on_loopback,
            const std::vector<std::string>& allowed = {}) {
  Request request;
  request.host = host;
  if (!origin.empty()) request.fields["origin"] = origin;
  return !check_sender(request, {true, allowed}, "Own", on_loopback);
}

TEST(HttpAccess, RefusesNamesThatCanBeRebound) {
  for (const char* host : {"localhost:1", "127.0.0.1", "[::1]:1", "own:1"}) EXPECT_TRUE(admits(host, "", true)) << host;
  for (const char* host : {"localhost.example", "127.0.0.1.example:1"}) EXPECT_FALSE(admits(host, "", true)) << host;
  EXPECT_TRUE(admits("a.example", "", false));
  EXPECT_TRUE(admits("a.example:1", "", true, {"a.example"}));
  EXPECT_FALSE(admits("b.example", "", false, {"a.example"}));
}

TEST(HttpAccess, RefusesPagesOfOtherOrigins) {
  EXPECT_TRUE(admits("localhost:1", "http://localhost:1", true));
  EXPECT_TRUE(admits("localhost:1", "https://a.example", true, {"a.example"}));
  for (const char* origin : {"null", "http://localhost:2", "https://a.example"})
    EXPECT_FALSE(admits("localhost:1", origin, true)) << origin;
  EXPECT_FALSE(admits("a.example", "http://a.example", false)) << "a rebound page looks same-origin";
}

TEST(HttpAccess, ReadsOneTokenOrRefusesTheFile) {
  const tcp::test::TempFolder folder;
  const auto token_in = [&](const std::string& text) {
    std::ofstream(folder.file("token")) << text;
    return read_token_file(folder.file("token"));
  };
  EXPECT_EQ(token_in("\xef\xbb\xbf s3cret=\r\n\r\n"), "s3cret=");
  for (const char* text : {"", " \n", "a\nb\n", "\xff\xfe"}) EXPECT_THROW(token_in(text), InputError);
  EXPECT_THROW(token_in(std::string(5000, 'a')), InputError);
  EXPECT_THROW(read_token_file(folder.file("missing")), InputError);
}

}  // namespace
}  // namespace parley::http
