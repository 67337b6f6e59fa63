#include "net/http/access.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <fstream>
#include <sodium/utils.h>

#include "support/error.hpp"
#include "support/text_file.hpp"

namespace parley::http {
namespace {

bool consists_of(std::string_view text, std::string_view alphabet) {
  return text.find_first_not_of(alphabet) == std::string_view::npos;
}

bool is_ip_address(const std::string& name) {
  in6_addr address{};
  if (!name.starts_with('[') || !name.ends_with(']')) return inet_pton(AF_INET, name.c_str(), &address) == 1;
  const std::size_t end = name.find_first_of("%]");  // a zone may follow
  return inet_pton(AF_INET6, name.substr(1, end - 1).c_str(), &address) == 1;
}

bool is_listed(const HostPolicy& policy, std::string_view authority) {
  return std::find(policy.allowed.begin(), policy.allowed.end(), host_name(authority)) != policy.allowed.end();
}

}  // namespace

std::optional<std::string> host_name(std::string_view authority) {
  const std::size_t colon = authority.rfind(':');
  if (colon != std::string_view::npos && consists_of(authority.substr(colon + 1), "0123456789"))
    authority = authority.substr(0, colon);
  std::string name = to_lower(authority);
  if (name.empty() || !(is_ip_address(name) || consists_of(name, "abcdefghijklmnopqrstuvwxyz0123456789-._~%")))
    return std::nullopt;
  return name;
}

std::optional<Response> check_sender(const Request& request, const HostPolicy& policy, std::string_view own_name,
                                     bool on_loopback) {
  const std::string name = host_name(request.host).value_or("");
  const bool is_known = request.host.empty() || name == "localhost" || name == to_lower(own_name) ||
                        is_ip_address(name) || is_listed(policy, name);
  if (!is_known && policy.check_host && (on_loopback || !policy.allowed.empty()))
    return error_response(403, "unknown name in Host; use an IP address, or permit the name with --allow-host");
  const auto origin = request.field("origin");
  if (!origin) return std::nullopt;
  if (const std::size_t scheme_end = origin->find("://"); scheme_end != std::string_view::npos) {
    const std::string page = to_lower(origin->substr(scheme_end + 3));
    // A proxy may rewrite Host, so a listed name counts by itself.
    if ((is_known && page == request.host) || is_listed(policy, page)) return std::nullopt;
  }
  return error_response(403, "requests from web pages of other origins are refused");
}

std::optional<Response> check_bearer(const Request& request, std::string_view token) {
  if (token.empty()) return std::nullopt;
  constexpr std::string_view kScheme = "bearer ";
  const std::string_view given = request.field("authorization").value_or("");
  const std::size_t begin = std::min(given.size(), given.find_first_not_of(' ', kScheme.size()));
  if (to_lower(given.substr(0, kScheme.size())) == kScheme && tokens_equal(given.substr(begin), token))
    return std::nullopt;
  return error_response(401, "expected Authorization: Bearer TOKEN", {{"WWW-Authenticate", "Bearer realm=\"parley\""}});
}

bool tokens_equal(std::string_view a, std::string_view b) {
  return a.size() == b.size() && (a.empty() || sodium_memcmp(a.data(), b.data(), a.size()) == 0);
}

std::string read_token_file(const std::string& path) {
  constexpr std::streamsize kMaxBytes = 4096;
  std::ifstream in(path, std::ios::binary);
  std::string token(kMaxBytes + 1, '\0');
  in.read(token.data(), kMaxBytes + 1);
  if (!in.eof()) throw InputError(path, "", "expected a readable token file of at most 4096 bytes");
  token.resize(static_cast<std::size_t>(in.gcount()));
  token = std::string(support::trim(support::normalize_text(token)));
  if (token.empty() || !std::all_of(token.begin(), token.end(), [](char c) { return c > ' ' && c <= '~'; }))
    throw InputError(path, "", "expected one token of printable ASCII without spaces");
  return token;
}

}  // namespace parley::http
