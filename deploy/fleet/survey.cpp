// The members of Fleet that find out where its hosts reach each other.
#include <algorithm>
#include <fmt/format.h>
#include <sstream>

#include "deploy/fleet/fleet.hpp"
#include "modules/tool.hpp"
#include "net/cluster/shell_words.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/random_seed.hpp"

namespace parley::deploy::hosts {

// The address at which ssh arrived serves within one network, also behind a jump host. The one that ssh dialled serves
// between networks.
std::vector<std::string> Fleet::addresses_to_try(std::size_t host) const {
  const Host& named = members_[host].host;
  if (!named.address.empty()) return {named.address};
  std::vector<std::string> all{named.name, members_[host].facts.value("ssh_address", "")};
  if (given_.launcher == "ssh") {
    std::vector<std::string> query = ssh_command(named);
    query.insert(query.begin() + 1, "-G");
    std::istringstream settings(modules::run_until_stopped(query, &stop_).output);
    for (std::string line; std::getline(settings, line);)
      if (line.starts_with("hostname ")) all.front() = line.substr(line.find(' ') + 1);
    std::ranges::reverse(all);
  }
  all.erase(std::unique(all.begin(), all.end()), all.end());
  std::erase_if(all, std::not_fn(cluster::is_host_name));
  return all.empty() ? std::vector{named.name} : all;
}

// Keeps the addresses that work, and returns what is wrong with the others.
std::map<std::size_t, std::string> Fleet::try_addresses(const std::map<std::size_t, std::string>& addresses) {
  const std::uint64_t token = tcp::random_seed();
  std::vector<nlohmann::json> requests(size());
  for (const auto& [host, address] : addresses)
    requests[host] =
        request::write(request::Listen{address, members_[host].host.listen, members_[host].host.port, token + host});
  const std::vector<nlohmann::json> listeners = ask(requests);
  for (std::size_t from = 0; from < size(); ++from) {
    nlohmann::json targets;
    for (const auto& [host, address] : addresses)
      targets.push_back({{"address", host == from ? listeners[host].at("listen").get<std::string>() : address},
                         {"port", listeners[host].at("port")},
                         {"token", token + host}});
    requests[from] = request::write(request::Probe{targets});
  }
  const std::vector<nlohmann::json> found = ask(requests);
  std::map<std::size_t, std::string> faults;
  for (std::size_t at = 0; const auto& [host, address] : addresses) {
    for (std::size_t from = 0; from < size(); ++from) {
      if (const nlohmann::json& result = found[from].at(at); result.is_number()) {
        members_[from].round_trips[host] = result;
      } else {
        faults.emplace(host, fmt::format("{} cannot reach it at {} ({}); ", members_[from].host.label(),
                                         tcp::to_text({address, listeners[host].at("port").get<std::uint16_t>()}),
                                         result.get<std::string>()));
      }
    }
    ++at;
    if (faults.contains(host)) continue;
    members_[host].host.address = address;
    members_[host].host.listen = listeners[host].at("listen");
  }
  return faults;
}

void Fleet::survey(std::size_t listeners) {
  std::vector<std::vector<std::string>> candidates;
  std::map<std::size_t, std::string> open;
  for (std::size_t host = 0; host < std::min(listeners, size()); ++host)
    open[host] = candidates.emplace_back(addresses_to_try(host)).front();
  std::vector<std::string> causes(size());
  for (std::size_t next = 1; !open.empty() && !stop_; ++next)
    for (const auto& [host, cause] : try_addresses(std::exchange(open, {}))) {
      causes[host] += cause;
      if (next == candidates[host].size())
        fail(host, causes[host] + "open its firewall, or name it as HOST=ADDRESS[:PORT]");
      open[host] = candidates[host][next];
    }
}

}  // namespace parley::deploy::hosts
