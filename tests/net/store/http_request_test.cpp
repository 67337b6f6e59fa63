// Which request an HTTP request is, and how answers look.
#include "net/store/gateway/http_request.hpp"

#include <gtest/gtest.h>
#include <string>

namespace parley::store {
namespace {

constexpr std::size_t kMost = 16;

Request request_of(const char* method, const char* target, const char* body = "") {
  const HttpRequest read = read_http(method, target, body, kMost);
  const auto* refused = std::get_if<HttpReply>(&read);
  EXPECT_EQ(refused, nullptr) << method << " " << target << ": " << refused->body;
  const auto* request = std::get_if<Request>(&read);
  return request == nullptr ? Request{} : *request;
}

unsigned refusal_status(const char* method, const char* target, const char* body = "") {
  const HttpRequest read = read_http(method, target, body, kMost);
  const auto* refused = std::get_if<HttpReply>(&read);
  return refused == nullptr ? 0 : refused->status;
}

TEST(HttpRequest, IsOneOfTheStores) {
  EXPECT_EQ(request_of("GET", "/kv/colour").text.name, "colour");
  EXPECT_EQ(request_of("GET", "/kv/two%20words?x=1").text.name, "two words");
  EXPECT_EQ(request_of("PUT", "/kv/colour", R"({"value": "red"})").text,
            (problems::TextOperation{"colour", "red", ""}));
  EXPECT_EQ(request_of("DELETE", "/kv/colour").call, Call::kPut);
  const Request cas = request_of("POST", "/kv/colour/cas", R"({"expected": null, "value": "red"})");
  EXPECT_EQ(cas.call, Call::kCompareAndSet);
  EXPECT_EQ(cas.text, (problems::TextOperation{"colour", "red", ""}));
  EXPECT_EQ(request_of("GET", "/kv/a%2Fcas").text.name, "a/cas");
}

TEST(HttpRequest, IsRefusedWithAStatus) {
  EXPECT_EQ(refusal_status("GET", "/kv/"), 400U);
  EXPECT_EQ(refusal_status("GET", "/kv/a/b"), 400U);
  EXPECT_EQ(refusal_status("GET", "/kv/%4"), 400U);
  EXPECT_EQ(refusal_status("GET", "/kv/%ff"), 400U);  // no UTF-8
  EXPECT_EQ(refusal_status("PATCH", "/kv/a"), 405U);
  EXPECT_EQ(refusal_status("GET", "/kv/a/cas"), 405U);
  for (const char* const body :
       {"", "red", R"("red")", R"({"value": 5})", R"({"value": "a", "more": "b"})", "[[[[", R"({"value": ""})"})
    EXPECT_EQ(refusal_status("PUT", "/kv/a", body), 400U) << body;
  EXPECT_EQ(refusal_status("POST", "/kv/a/cas", R"({"value": "a"})"), 400U);
  EXPECT_EQ(refusal_status("POST", "/kv/a/cas", R"({"expected": null, "value": ""})"), 400U);
  EXPECT_EQ(refusal_status("PUT", "/kv/a", R"({"value": "more than sixteen"})"), 413U);
}

TEST(HttpRequest, AnswersAreJson) {
  const Request get = request_of("GET", "/kv/colour");
  EXPECT_EQ(write_http(get, {true, 0, "red"}).body, "{\"key\":\"colour\",\"value\":\"red\"}\n");
  EXPECT_EQ(write_http(get, {true, 0, ""}).status, 404U);
  const Request cas = request_of("POST", "/kv/colour/cas", R"({"expected": "red", "value": "blue"})");
  EXPECT_EQ(write_http(cas, {false, 0, ""}).status, 409U);
  EXPECT_EQ(write_http(cas, {false, 0, ""}).body, "{\"key\":\"colour\",\"value\":null}\n");
}

}  // namespace
}  // namespace parley::store
