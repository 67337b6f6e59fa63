#include "deploy/fleet/host_list.hpp"

#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <optional>
#include <utility>

#include "net/cluster/shell_words.hpp"
#include "net/tcp/cluster.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"

namespace parley::deploy::hosts {
namespace {

constexpr std::size_t kMostHosts = 4096;

// Of 01-04,7 or a:d, or with a stride 1:9:2. Numbers are as wide as the first of their range.
std::optional<std::vector<std::string>> range_values(std::string_view ranges) {
  const auto is_letter = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto read = [](std::string_view text, std::uint32_t& number) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc() && end == text.data() + text.size();
  };
  std::vector<std::string> values;
  for (std::size_t from = 0; from <= ranges.size() && values.size() <= kMostHosts;) {
    std::string_view range = ranges.substr(from, ranges.find(',', from) - from);
    from += range.size() + 1;
    std::uint32_t stride = 1;
    if (const std::size_t colon = range.rfind(':'); colon != range.find(':')) {
      if (!read(range.substr(colon + 1), stride) || stride == 0) return std::nullopt;
      range = range.substr(0, colon);
    }
    const std::string_view first = range.substr(0, range.find_first_of("-:"));
    const std::string_view last = first == range ? first : range.substr(first.size() + 1);
    std::uint32_t low = 0;
    std::uint32_t high = 0;
    if (first.size() == 1 && last.size() == 1 && is_letter(first[0]) && is_letter(last[0]) && first[0] <= last[0]) {
      for (std::int64_t offset = 0; offset <= last[0] - first[0]; offset += stride)
        values.emplace_back(1, static_cast<char>(first[0] + offset));
    } else if (read(first, low) && read(last, high) && low <= high && high - low < kMostHosts) {
      for (std::uint64_t number = low; number <= high; number += stride)
        values.push_back(fmt::format("{:0{}}", number, first.size()));
    } else {
      return std::nullopt;
    }
  }
  return values;
}

}  // namespace

bool is_user_name(std::string_view name) {
  std::string plain(name);
  std::ranges::replace_if(
      plain, [](char c) { return c == '@' || c == '\\'; }, '.');
  return cluster::is_host_name(plain) && !name.ends_with('\\');
}

Host parse_host(std::string_view text, const std::string& file, const std::string& place) {
  const auto checked = [&](std::string_view part, bool (*is_valid)(std::string_view) = cluster::is_host_name) {
    if (is_valid(part)) return std::string(part);
    throw InputError(file, place, "expected [USER@]HOST[=ADDRESS[:PORT]], found " + support::write_json(text));
  };
  Host host;
  const std::size_t equals = text.find('=');
  std::string_view login = text.substr(0, equals);
  if (const std::size_t at = login.rfind('@'); at != std::string_view::npos) {
    host.user = checked(login.substr(0, at), is_user_name);
    login.remove_prefix(at + 1);
  }
  host.name = checked(login);
  if (equals == std::string_view::npos) return host;
  const std::string_view address = text.substr(equals + 1);
  if (cluster::is_host_name(address) || address.find(':') == std::string_view::npos) {
    host.address = checked(address);
  } else {
    const tcp::Address whole = tcp::parse_address(address, file, place);
    host.address = checked(whole.host);
    host.port = whole.port;
  }
  return host;
}

std::vector<std::string> expand_hosts(std::string_view list, const std::string& file, const std::string& place) {
  std::vector<std::string> all;
  std::vector<std::string> words(1);
  for (std::size_t at = 0; at <= list.size(); ++at) {
    if (at == list.size() || list[at] == ',') {
      all.insert(all.end(), words.begin(), words.end());
      words.assign(1, "");
    } else if (list[at] != '[' || (at > 0 && list[at - 1] == '=')) {  // after '=', brackets hold an IPv6 address
      for (std::string& word : words) word += list[at];
    } else {
      const std::size_t end = list.find(']', at);
      const auto values =
          end == std::string_view::npos ? std::nullopt : range_values(list.substr(at + 1, end - at - 1));
      if (!values || all.size() + words.size() * values->size() > kMostHosts)
        throw InputError(file, place,
                         fmt::format("expected a range such as [01-04,7] or [a:d], and at most {} hosts, found {}",
                                     kMostHosts, support::write_json(list)));
      for (const std::string& word : std::exchange(words, {}))
        for (const std::string& value : *values) words.push_back(word + value);
      at = end;
    }
  }
  return all;
}

}  // namespace parley::deploy::hosts
