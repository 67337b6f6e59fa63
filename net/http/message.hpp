// HTTP requests and responses as plain values.
#pragma once

#include <ctime>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace parley::http {

using Fields = std::map<std::string, std::string, std::less<>>;

struct Request {
  std::string method;
  std::string path;   // still percent-encoded
  std::string query;  // without the question mark
  std::string host;   // lower case, with its port; empty if an HTTP/1.0 request names none
  Fields fields;      // names in lower case; repeated fields are joined by commas
  std::string body;
  bool keep_alive = false;

  std::optional<std::string_view> field(std::string_view name) const;
  bool is_read() const { return method == "GET" || method == "HEAD"; }
};

struct Response {
  unsigned status = 200;
  std::string type = "application/json";
  std::string body;
  Fields fields = {};
};

// {"error": why}. REQUIRES: `why` needs no escaping in JSON.
Response error_response(unsigned status, std::string_view why, Fields fields = {});
// 405, with `allowed` as its Allow field.
Response method_not_allowed(const std::string& allowed);

// The bytes to send in response to `request`.
std::string serialize(const Response& response, const Request& request, std::time_t now);

std::string to_lower(std::string_view text);

}  // namespace parley::http
