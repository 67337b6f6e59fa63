// Which request to the store an HTTP request is (http_gateway.hpp has the table), and how answers look.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "net/store/request.hpp"

namespace parley::store {

struct HttpReply {
  unsigned status = 200;
  std::string body;  // JSON
};

// A reply where there is nothing to ask: an error.
using HttpRequest = std::variant<Request, HttpReply>;

// `target` is the path with what follows it. REQUIRES: it begins with /kv/.
HttpRequest read_http(std::string_view method, std::string_view target, std::string_view body, std::size_t most_bytes);

// For the Allow field. REQUIRES: `path` begins with /kv/.
std::string_view allowed_methods(std::string_view path);

HttpReply http_error(unsigned status, std::string_view why);
HttpReply write_http(const Request& request, const Answer& answer);

// Without %XX; none where that is broken.
std::optional<std::string> percent_decode(std::string_view text);

}  // namespace parley::store
