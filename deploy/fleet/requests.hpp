// What the controller asks of an agent. Times are microseconds on the agent's steady clock.
#pragma once

#include <map>
#include <variant>

#include <nlohmann/json.hpp>

namespace parley::deploy::hosts::request {

// The reply is describe_host().
struct Describe {
  static constexpr std::string_view kName = "describe";
  std::vector<std::string> files;
};

// The reply is a Costs.
struct MeasureCosts {
  static constexpr std::string_view kName = "measure_costs";
};

// Answers probes until the next Reserve. The reply has `listen` and `port`.
struct Listen {
  static constexpr std::string_view kName = "listen";
  std::string address;  // at which the host is to be reached
  std::string listen;   // empty: the agent chooses
  std::uint16_t port = 0;
  std::uint64_t token = 0;
};

// The reply is probe_hosts().
struct Probe {
  static constexpr std::string_view kName = "probe";
  nlohmann::json targets;
};

// The reply lists the ports.
struct Reserve {
  static constexpr std::string_view kName = "reserve";
  std::string address;
  std::uint16_t port = 0;
  std::size_t count = 0;
};

// Replaces the cluster of the run before.
struct Prepare {
  static constexpr std::string_view kName = "prepare";
  nlohmann::json experiment;
  std::string cluster;
  std::uint32_t processes = 0;
  std::uint64_t seed = 0;
  bool traces = false;
  std::string log_level;
  std::map<std::uint32_t, std::string> keys = {};
  std::vector<std::uint32_t> own = {};
  nlohmann::json load = {};  // an order for each of the host's generators
  bool follows = false;      // the nodes step only on cues
  std::string offer = {};    // as in LocalClusterOptions
};

// Starts the nodes, which connect and wait.
struct Launch {
  static constexpr std::string_view kName = "launch";
};

// Sets tick 0, and starts the load unless that was null.
struct Start {
  static constexpr std::string_view kName = "start";
  std::int64_t tick_zero = 0;
};

// An agent sends this when a planned kill is triggered, and the first to do so gets it back.
struct Kill {
  static constexpr std::string_view kName = "kill";
  std::size_t kill = 0;
  std::uint32_t process = 0;
  std::int64_t at = 0;
};

// Lets generators begin that wait for each other.
struct BeginLoad {
  static constexpr std::string_view kName = "begin_load";
};

// The nodes go on.
struct EndLoad {
  static constexpr std::string_view kName = "end_load";
};

// The reply has the faults that happened and the resources used.
struct Stop {
  static constexpr std::string_view kName = "stop";
};

// The reply has the text of each file, or null if it does not exist.
struct Fetch {
  static constexpr std::string_view kName = "fetch";
  std::vector<std::string> files;
};

// For nodes that follow a finding. The status then has the last `report` of this host's nodes.
struct GiveCue {
  static constexpr std::string_view kName = "give_cue";
  std::string cue;
};

using Any = std::variant<Describe, MeasureCosts, Reserve, Prepare, Start, Kill, EndLoad, Stop, Fetch, Listen, Probe,
                         BeginLoad, Launch, GiveCue>;

nlohmann::json write(const Any& request);
// Throws if the request is unknown or lacks a field.
Any read(const nlohmann::json& message);

}  // namespace parley::deploy::hosts::request
