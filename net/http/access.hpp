// Who may use a server. A browser sends requests for any page that its user visits, also to loopback, so reaching the
// port proves nothing.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/http/message.hpp"

namespace parley::http {

struct HostPolicy {
  // Refuse unknown names in Host: on loopback connections, and on all once `allowed` is not empty. This stops DNS
  // rebinding. IP addresses and localhost cannot be rebound and are always known.
  bool check_host = false;
  std::vector<std::string> allowed = {};  // as host_name() returns them
};

// The host of "host" or "host:port", in lower case; nothing if the text is neither.
std::optional<std::string> host_name(std::string_view authority);

// 403 for a foreign Host or Origin. `own_name` is the name that the server listens on.
std::optional<Response> check_sender(const Request& request, const HostPolicy& policy, std::string_view own_name,
                                     bool on_loopback);

// 401 unless the request has "Authorization: Bearer TOKEN" or `token` is empty.
std::optional<Response> check_bearer(const Request& request, std::string_view token);

// In a time that depends on the lengths only.
bool tokens_equal(std::string_view a, std::string_view b);

// The one word in the file. Throws InputError.
std::string read_token_file(const std::string& path);

}  // namespace parley::http
