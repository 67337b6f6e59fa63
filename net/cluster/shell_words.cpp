#include "net/cluster/shell_words.hpp"

#include <algorithm>
#include <arpa/inet.h>

namespace parley::cluster {

namespace {

bool is_alphanumeric_or(std::string_view punctuation, std::string_view word) {
  return !word.empty() && std::ranges::all_of(word, [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           punctuation.find(c) != std::string_view::npos;
  });
}

bool is_ipv6_address(std::string_view host) {
  const std::size_t zone = host.find('%');
  if (zone != std::string_view::npos && !is_alphanumeric_or("._-", host.substr(zone + 1))) return false;
  const std::string address(host.substr(0, zone));
  in6_addr parsed{};
  return is_alphanumeric_or(":.", address) && inet_pton(AF_INET6, address.c_str(), &parsed) == 1;
}

}  // namespace

bool is_host_name(std::string_view host) {
  constexpr std::size_t kMaxName = 253;
  constexpr std::size_t kMaxLabel = 63;
  if (host.empty() || host.size() > kMaxName) return false;
  if (host.find(':') != std::string_view::npos) return is_ipv6_address(host);
  while (!host.empty()) {
    const std::string_view label = host.substr(0, host.find('.'));
    if (!is_alphanumeric_or("_-", label) || label.size() > kMaxLabel || label.front() == '-') return false;
    host.remove_prefix(std::min(host.size(), label.size() + 1));
  }
  return true;
}

std::string shell_line(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) {
    if (!line.empty()) line += ' ';
    if (is_alphanumeric_or("_-./:", word)) {
      line += word;
      continue;
    }
    line += '\'';
    // Within single quotes, fish still reads a backslash, and csh an exclamation mark. Outside, all shells agree.
    for (const char c : word)
      line += c == '\'' || c == '\\' || c == '!' ? std::string{'\'', '\\', c, '\''} : std::string(1, c);
    line += '\'';
  }
  return line;
}

}  // namespace parley::cluster
