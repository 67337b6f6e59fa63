#include "checker/history/files/jepsen_event.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>
#include <numeric>
#include <unordered_map>
#include <utility>

#include "support/error.hpp"

namespace parley::history {
namespace {

// Seconds since 1970, from a text such as 2024-01-31T12:00:00.25+01:00.
std::optional<Timestamp> date_of(std::string text) {
  std::ranges::replace(text, 'T', ' ');
  std::tm date{};
  const char* const rest = strptime(text.c_str(), "%Y-%m-%d %H:%M:", &date);
  if (rest == nullptr || *rest < '0' || *rest > '9') return std::nullopt;
  Timestamp seconds = 0;
  std::tm zone{};
  strptime(std::from_chars(rest, text.data() + text.size(), seconds).ptr, "%z", &zone);
  return static_cast<Timestamp>(timegm(&date) - zone.tm_gmtoff) + seconds;
}

// Some writers of JSON put large integers in quotes.
std::optional<Timestamp> timestamp_of(const Edn& value) {
  if (value.kind == Edn::Kind::kTagged) return timestamp_of(value.items.front());  // #inst
  const std::string& text = value.text;
  if (text.find_first_of("0123456789") > 1) return std::nullopt;
  const char* const end = text.data() + text.size();
  if (std::int64_t whole = 0; std::from_chars(text.data(), end, whole) == std::from_chars_result{end, {}})
    return static_cast<Timestamp>(whole);  // much faster
  Timestamp time = 0;
  const auto [stop, error] = std::from_chars(text.data(), end, time);
  if (error != std::errc()) return std::nullopt;
  return value.kind == Edn::Kind::kAtom || stop == end ? time : date_of(text);
}

bool is_collection(const Edn& value) {
  return value.kind == Edn::Kind::kSequence || value.kind == Edn::Kind::kSet || value.kind == Edn::Kind::kMap;
}

bool stores_collection(const JepsenEvent& event) {
  if (!event.type.is(":invoke") || event.is_read()) return false;
  return event.function.is(":cas") ? std::ranges::any_of(event.value.items, is_collection) : is_collection(event.value);
}

bool has_decreasing_time(const std::vector<EventTime>& events) {
  std::optional<Timestamp> latest;
  for (const EventTime& event : events) {
    if (!event.has_value || !event.time) continue;
    if (event.time < latest) return true;
    latest = event.time;
  }
  return false;
}

// False if each completion just repeats the :time of its invocation, and so does not say when it happened.
bool has_completion_times(const std::vector<EventTime>& events, std::string_view file) {
  std::unordered_map<std::uint32_t, std::optional<Timestamp>> latest;
  bool has_duration = false;
  for (const EventTime& event : events) {
    if (!event.has_value) continue;
    if (!event.time)
      throw InputError(file, "line " + std::to_string(event.line),
                       "expected a :time, because the other events are not in order of :time");
    const std::optional<Timestamp> previous = std::exchange(latest[event.process], event.time);
    if (event.time < previous)
      throw InputError(file, "line " + std::to_string(event.line),
                       "expected a :time no earlier than that of this process's last event");
    has_duration = has_duration || (event.is_ok && event.time > previous);
  }
  return has_duration;
}

}  // namespace

void JepsenEvent::fail(std::string_view file, const std::string& expectation) const {
  throw InputError(file, "line " + std::to_string(line), expectation);
}

JepsenEvent event_of(Edn value, std::size_t line, std::string_view file) {
  JepsenEvent event{line};
  Edn& map = value.kind == Edn::Kind::kTagged ? value.items.front() : value;  // #jepsen.history.Op{...}
  if (map.kind != Edn::Kind::kMap) event.fail(file, "expected an event such as {:process 0, :type :invoke, :f :read}");
  Edn time;
  std::array<std::pair<std::string_view, Edn*>, 7> fields{{{":process", &event.process},
                                                           {":type", &event.type},
                                                           {":f", &event.function},
                                                           {":value", &event.value},
                                                           {":key", &event.key},
                                                           {":index", &event.index},
                                                           {":time", &time}}};
  for (std::size_t at = 0; at < map.items.size(); at += 2)
    for (auto& [name, unset] : fields) {
      if (!map.items[at].is(name)) continue;
      if (unset == nullptr) event.fail(file, "expected " + map.items[at].text + " once in an event");
      *std::exchange(unset, nullptr) = std::move(map.items[at + 1]);
    }
  event.time = timestamp_of(time);
  if (event.process.is("nil")) event.fail(file, "expected a :process in the event");
  // Otherwise a history that names its values differently would hold, with nil everywhere.
  const bool is_write = event.function.is(":write") || event.function.is(":put") || event.function.is(":append");
  const bool needs_value = (event.is_read() && event.type.is(":ok")) || (is_write && event.type.is(":invoke"));
  if (fields[3].second != nullptr && needs_value) event.fail(file, "expected a :value in the event");
  return event;
}

void require_increasing_index(const JepsenEvent& event, std::uint64_t& last, std::string_view file) {
  const std::string& text = event.index.text;
  std::uint64_t index = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), index).ec != std::errc()) return;
  if (index < last)
    event.fail(file, "expected events sorted by :index, found " + text + " after " + std::to_string(last));
  last = index;
}

bool is_micro_operation(const Edn& value) {
  if (value.kind != Edn::Kind::kSequence || value.items.empty()) return false;
  std::string_view name = value.items.front().text;
  if (name.starts_with(':')) name.remove_prefix(1);
  if (value.items.size() != 3) return value.items.size() == 2 && name == "r";  // no result yet
  return name == "r" || name == "w" || name == "read" || name == "write" || name == "append";
}

void require_register_values(const std::vector<JepsenEvent>& events, std::string_view file) {
  const bool stores_collections = std::ranges::any_of(events, stores_collection);
  for (const JepsenEvent& event : events) {
    if (!event.has_value() || !is_collection(event.value)) continue;
    const auto refuse = [&](const std::string& found) {
      event.fail(file, "expected a history of registers, found " + found + ": " +
                           printable_value(canonical_text(event.value), 60));
    };
    if (is_micro_operation(event.key) || std::ranges::any_of(event.value.items, is_micro_operation))
      refuse("a transaction");
    if (event.is_read() && !stores_collections) refuse("a read of a collection, though none is written");
  }
}

std::vector<std::uint64_t> moments_of(const std::vector<EventTime>& events, std::string_view file) {
  std::vector<std::uint64_t> moments(events.size());
  std::iota(moments.begin(), moments.end(), 1);
  if (!has_decreasing_time(events) || !has_completion_times(events, file)) return moments;
  std::vector<Timestamp> times;
  times.reserve(events.size());
  for (const EventTime& event : events) times.push_back(event.time.value_or(0));
  std::ranges::sort(times);
  for (std::size_t at = 0; at < events.size(); ++at)
    moments[at] =
        1 + static_cast<std::uint64_t>(std::ranges::lower_bound(times, events[at].time.value_or(0)) - times.begin());
  return moments;
}

}  // namespace parley::history
