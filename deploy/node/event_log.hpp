// What happens to a node, on standard error: a line an event, as text or as JSON, from a level on.
//
//   2026-01-31T12:00:00.123Z warning node 2 refused reason=wrong_key count=3
//   {"time":"2026-01-31T12:00:00.123Z","level":"warning","node":2,"event":"refused","reason":"wrong_key","count":3}
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "net/tcp/node_events.hpp"

namespace spdlog {
class logger;
}

namespace parley::deploy {

struct LogSettings {
  std::string level = "warning";  // debug, info, warning, error or off
  std::string format = "text";    // text or json
};

class EventLog {
 public:
  // REQUIRES: settings with one of the words above each.
  EventLog(const LogSettings& settings, std::uint32_t node);

  void write(const tcp::NodeEvent& event);
  void write(tcp::EventLevel level, std::string_view name, nlohmann::ordered_json fields);

  bool tells_outputs() const;
  // Of the protocol, at level debug.
  void write_output(const std::string& text);

 private:
  std::shared_ptr<spdlog::logger> logger_;
  bool json_;
  std::uint32_t node_;
};

// What follows the level in a line of JSON: its members, without the braces.
std::string as_members(std::uint32_t node, std::string_view name, const nlohmann::ordered_json& fields);

}  // namespace parley::deploy
