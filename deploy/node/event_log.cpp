#include "deploy/node/event_log.hpp"

#include <spdlog/fmt/fmt.h>
#include <spdlog/logger.h>
#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <utility>

namespace parley::deploy {
namespace {

using nlohmann::ordered_json;

std::string dump(const ordered_json& value) {
  return value.dump(-1, ' ', false, ordered_json::error_handler_t::replace);
}

spdlog::level::level_enum level_of(tcp::EventLevel level) {
  switch (level) {
    case tcp::EventLevel::kInfo:
      return spdlog::level::info;
    case tcp::EventLevel::kWarning:
      return spdlog::level::warn;
    case tcp::EventLevel::kError:
      break;
  }
  return spdlog::level::err;
}

}  // namespace

std::string as_members(std::uint32_t node, std::string_view name, const ordered_json& fields) {
  ordered_json object{{"node", node}, {"event", name}};
  object.update(fields);
  const std::string text = dump(object);
  return text.substr(1, text.size() - 2);
}

EventLog::EventLog(const LogSettings& settings, std::uint32_t node)
    : logger_(std::make_shared<spdlog::logger>("node", std::make_shared<spdlog::sinks::stderr_sink_mt>())),
      json_(settings.format == "json"),
      node_(node) {
  const char* const pattern =
      json_ ? R"({"time":"%Y-%m-%dT%H:%M:%S.%eZ","level":"%l",%v})" : "%Y-%m-%dT%H:%M:%S.%eZ %l %v";
  logger_->set_formatter(std::make_unique<spdlog::pattern_formatter>(pattern, spdlog::pattern_time_type::utc));
  logger_->set_level(spdlog::level::from_str(settings.level));
  logger_->flush_on(spdlog::level::trace);
}

void EventLog::write(const tcp::NodeEvent& event) {
  write(event.level, event.name, event.fields);
}

void EventLog::write(tcp::EventLevel level, std::string_view name, ordered_json fields) {
  const auto wanted = level_of(level);
  if (!logger_->should_log(wanted)) return;
  logger_->log(wanted, "{}", json_ ? as_members(node_, name, fields) : tcp::event_text(node_, name, fields));
}

bool EventLog::tells_outputs() const {
  return logger_->should_log(spdlog::level::debug);
}

void EventLog::write_output(const std::string& text) {
  if (!tells_outputs()) return;
  const ordered_json fields{{"text", text}};
  logger_->log(spdlog::level::debug, "{}",
               json_ ? as_members(node_, "output", fields) : tcp::event_text(node_, "output", fields));
}

}  // namespace parley::deploy
