// What Jepsen's three notations have in common: a list of events, each an invocation or a completion.
// All functions throw InputError with the line.
#pragma once

#include "checker/history/files/edn.hpp"
#include "checker/history/kv_history.hpp"
#include "support/function_ref.hpp"

namespace parley::history {

inline constexpr std::size_t kMaxHistoryMib = 4095;  // lengths fit 32 bits

using Timestamp = long double;  // a double cannot tell nanoseconds since 1970 apart

// What it takes to put an event in order of time.
struct EventTime {
  std::size_t line = 0;
  std::optional<Timestamp> time = {};
  std::uint32_t process = 0;
  bool has_value = false;
  bool is_ok = false;
};

struct JepsenEvent {
  std::size_t line = 0;
  Edn process = {};
  Edn type = {};
  Edn function = {};
  Edn value = {};
  Edn key = {};
  Edn index = {};
  std::optional<Timestamp> time = {};

  bool is_read() const { return function.is(":read") || function.is(":get"); }
  // Whether it is an invocation or a success. Other events may carry an error in place of their value.
  bool has_value() const { return type.is(":invoke") || type.is(":ok"); }
  EventTime time_by(std::uint32_t number) const { return {line, time, number, has_value(), type.is(":ok")}; }
  [[noreturn]] void fail(std::string_view file, const std::string& expectation) const;
};

JepsenEvent event_of(Edn value, std::size_t line, std::string_view file);

// These hand over one event at a time, until `take` returns false. They return how many other lines they skipped.
using EventSink = FunctionRef<bool(JepsenEvent&)>;
using EventScanner = std::size_t(std::string_view text, std::string_view file, EventSink take);
std::size_t scan_edn_events(std::string_view text, std::string_view file, EventSink take);
std::size_t scan_json_events(std::string_view text, std::string_view file, EventSink take);
std::size_t scan_log_events(std::string_view text, std::string_view file, EventSink take);
// Detects the notation. Parley's own JSON lines have no events.
std::size_t scan_events(std::string_view text, std::string_view file, EventSink take);

// Updates `last`, the greatest :index so far.
void require_increasing_index(const JepsenEvent& event, std::uint64_t& last, std::string_view file);

// A step of a transaction, such as [:r key value].
bool is_micro_operation(const Edn& value);

// Other workloads call their operations :read and :write too, and a register's rules say nothing about them.
void require_register_values(const std::vector<JepsenEvent>& events, std::string_view file);

// When each event happened: its place in the file, or the rank of its :time if the two disagree.
std::vector<std::uint64_t> moments_of(const std::vector<EventTime>& events, std::string_view file);

HistoryFile pair_events(EventScanner& scan, std::string_view text, std::string_view file);

}  // namespace parley::history
