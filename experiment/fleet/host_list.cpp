#include "experiment/fleet/host_list.hpp"

#include <fmt/format.h>

#include "net/cluster/shell_words.hpp"
#include "net/tcp/cluster.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"

namespace parley::cli::hosts {

Host parse_host(std::string_view text, const std::string& file, const std::string& place) {
  const auto checked = [&](std::string_view part) {
    if (is_host_name(part)) return std::string(part);
    throw InputError(file, place, "expected [USER@]HOST[=ADDRESS[:PORT]], found " + faults::write_json(text));
  };
  Host host;
  const std::size_t equals = text.find('=');
  std::string_view login = text.substr(0, equals);
  if (const std::size_t at = login.find('@'); at != std::string_view::npos) {
    host.user = checked(login.substr(0, at));
    login.remove_prefix(at + 1);
  }
  host.name = checked(login);
  if (equals == std::string_view::npos) return host;
  const std::string_view address = text.substr(equals + 1);
  if (is_host_name(address) || address.find(':') == std::string_view::npos) {
    host.address = checked(address);
  } else {
    const tcp::Address whole = tcp::parse_address(address, file, place);
    host.address = checked(whole.host);
    host.port = whole.port;
  }
  return host;
}

std::vector<Host> parse_host_file(std::string_view text, const std::string& file) {
  std::vector<Host> all;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = support::take_line(text);
    const std::string_view entry = support::trim(line.substr(0, line.find('#')));
    if (!entry.empty()) all.push_back(parse_host(entry, file, fmt::format("line {}", number)));
  }
  if (all.empty()) throw InputError(file, "", "expected at least one host");
  return all;
}

}  // namespace parley::cli::hosts
