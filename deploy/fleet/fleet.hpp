// The controller's connections to the agents of all hosts. Whatever goes wrong on a host is an EnvironmentError that
// names it. An agent stops its nodes when its connection ends, so nothing outlives a Fleet or a killed controller.
// inventory.hpp gives the logins, bundle.hpp installs the files, and requests.hpp travels as JSON lines over
// channel.hpp.
#pragma once

#include <atomic>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "deploy/fleet/bundle.hpp"
#include "deploy/fleet/channel.hpp"
#include "deploy/fleet/host_clock.hpp"
#include "deploy/fleet/requests.hpp"

namespace parley::deploy::hosts {

class Fleet {
 public:
  struct Member {
    Host host;  // with its address, once surveyed
    std::filesystem::path errors;
    pid_t launcher = -1;
    std::unique_ptr<Channel> channel = {};
    bool is_ready = false;
    std::size_t shipped_bytes = 0;
    nlohmann::json facts = {};   // its answer to `describe`
    nlohmann::json status = {};  // the last that it reported
    HostClock clock = {};
    bool is_silent = false;  // given up
    bool is_pinged = false;
    std::optional<nlohmann::json> reply = {};
    bool is_logged_in = false;
    int refused_logins = 0;
    std::map<std::size_t, double> round_trips = {};  // milliseconds, by host
  };

  // After a stop, requests are still answered, so that a run can be collected, but a silent host is given up sooner.
  explicit Fleet(const std::atomic<bool>& stop) : stop_(stop) {}
  ~Fleet();
  Fleet(const Fleet&) = delete;
  Fleet& operator=(const Fleet&) = delete;

  // Starts all agents, ships what they lack, and checks that they run the bundle's code. False if stopped.
  bool connect(const std::vector<Host>& all, const HostsCommand& given, const Bundle& bundle,
               const std::filesystem::path& out);

  // Finds an address of each of the first `listeners` hosts that all others reach, and measures the round trips.
  void survey(std::size_t listeners);

  std::size_t size() const { return members_.size(); }
  const Member& operator[](std::size_t host) const { return members_[host]; }

  // Takes what request::write() makes. Returns the replies; null requests are left out.
  std::vector<nlohmann::json> ask(const std::vector<nlohmann::json>& requests);
  std::vector<nlohmann::json> ask_all(const nlohmann::json& request) { return ask(std::vector(size(), request)); }
  nlohmann::json ask_one(std::size_t host, const nlohmann::json& request);

  // Waits briefly for news, and keeps statuses and clocks up to date.
  void pump();
  // Drops the statuses and clock samples of an earlier run, and takes fresh ones.
  void synchronise();

  // Pairs of a host and a request::Kill, in order of arrival.
  std::vector<std::pair<std::size_t, nlohmann::json>> take_triggers() { return std::exchange(triggers_, {}); }

  [[noreturn]] void fail(std::size_t host, const std::string& why) const;

 private:
  void receive(std::size_t host, const nlohmann::json& message);
  void check_alive(std::size_t host);
  void check_code(const Bundle& bundle, const HostsCommand& given);
  bool retries_login(Member& member, int status);
  std::vector<std::string> addresses_to_try(std::size_t host) const;
  std::map<std::size_t, std::string> try_addresses(const std::map<std::size_t, std::string>& addresses);

  const std::atomic<bool>& stop_;
  std::vector<Member> members_;
  HostsCommand given_;
  std::ptrdiff_t logins_at_once_ = 8;  // sshd, also that of a jump host, drops some beyond ten by default
  Clock::time_point next_login_;
  const Bundle* bundle_ = nullptr;              // while connecting
  std::map<std::string, std::string> gzipped_;  // its files that were asked for, by digest
  std::vector<std::pair<std::size_t, nlohmann::json>> triggers_;
  Clock::time_point next_ping_;
  Clock::time_point last_pump_ = Clock::now();
};

}  // namespace parley::deploy::hosts
