#include "checker/history/files/jepsen.hpp"

#include <algorithm>
#include <charconv>
#include <unordered_map>
#include <utility>

#include "checker/history/files/jepsen_event.hpp"
#include "support/text_file.hpp"

namespace parley::history {
namespace {

bool is_event_type(std::string_view word) {
  return word == ":invoke" || word == ":ok" || word == ":fail" || word == ":info";
}

// jepsen.independent wraps every value as [key value]. A key may be a vector only if reads confirm the wrapping.
bool has_key_in_value(const JepsenEvent& event, bool has_reads) {
  const Edn& value = event.value;
  return event.key.is("nil") && value.is_pair() && (has_reads || value.items[0].kind != Edn::Kind::kSequence) &&
         (!event.function.is(":cas") || value.items[1].is_pair());
}

bool is_string_or_nil(const Edn& value) {
  return value.kind == Edn::Kind::kString || value.is("nil");
}

// Matches each invocation with its completion.
class EventPairing {
 public:
  explicit EventPairing(std::string_view file) : file_(file) {}

  HistoryFile pair(std::vector<JepsenEvent> events) {
    history_.nemesis_events = std::erase_if(events, [](const auto& event) { return event.process.is(":nemesis"); });
    bool has_reads = false;
    for (const JepsenEvent& event : events) has_reads |= function_of(event) == Function::kRead;
    if (!events.empty() && has_key_in_value(events.front(), has_reads) &&
        std::all_of(events.begin(), events.end(),
                    [&](const auto& event) { return !event.type.is(":invoke") || has_key_in_value(event, has_reads); }))
      for (JepsenEvent& event : events) unwrap_key(event);
    require_register_values(events, file_);
    choose_representation(events);
    std::unordered_map<std::string, std::uint32_t> numbers;
    std::vector<EventTime> times;
    times.reserve(events.size());
    for (const JepsenEvent& event : events)
      times.push_back(event.time_by(numbers.try_emplace(canonical_text(event.process), numbers.size()).first->second));
    const std::vector<std::uint64_t> moments = moments_of(times, file_);
    for (std::size_t at = 0; at < events.size(); ++at) {
      const JepsenEvent& event = events[at];
      time_ = moments[at];
      event.type.is(":invoke") ? invoke(event) : complete(event);
    }
    return std::move(history_);
  }

 private:
  struct Client {
    std::uint32_t number = 0;
    const JepsenEvent* open = nullptr;
    std::size_t operation = 0;
  };

  [[noreturn]] void fail(const JepsenEvent& event, const std::string& expectation) const {
    event.fail(file_, expectation);
  }

  Function function_of(const JepsenEvent& event) const {
    if (event.type.kind != Edn::Kind::kAtom || !is_event_type(event.type.text))
      fail(event, "expected the type :invoke, :ok, :fail or :info, found " + canonical_text(event.type));
    const Edn& name = event.function;
    if (name.is(":read") || name.is(":get")) return Function::kRead;
    if (name.is(":write") || name.is(":put")) return Function::kWrite;
    if (name.is(":cas")) return Function::kCas;
    if (name.is(":append")) return Function::kAppend;
    fail(event, "expected the function :read, :get, :write, :put, :cas or :append, found " + canonical_text(name));
  }

  void unwrap_key(JepsenEvent& event) const {
    if (!event.value.is_pair()) {
      if (event.type.is(":ok")) fail(event, "expected [key value], as in the invocations");
      return;
    }
    std::vector<Edn> items = std::move(event.value.items);
    event.key = std::move(items[0]);
    event.value = std::move(items[1]);
  }

  // A key-value store of strings reports an absent key as "". Elsewhere nil, "", 1 and "1" all differ.
  void choose_representation(const std::vector<JepsenEvent>& events) {
    const JepsenEvent* non_string = nullptr;
    bool has_append = false;
    bool has_get = false;
    for (const JepsenEvent& event : events) {
      if (event.type.is(":fail") || event.type.is(":info")) continue;
      has_append = has_append || event.function.is(":append");
      has_get = has_get || event.function.is(":get");
      string_keys_ = string_keys_ && is_string_or_nil(event.key);
      const std::vector<Edn>& items = event.value.items;
      const bool is_string = event.function.is(":cas") ? std::all_of(items.begin(), items.end(), is_string_or_nil)
                                                       : is_string_or_nil(event.value);
      if (!is_string && non_string == nullptr) non_string = &event;
    }
    if (has_append && non_string != nullptr) fail(*non_string, "expected string values in a history with :append");
    string_values_ = (has_append || has_get) && non_string == nullptr;
  }

  static std::string text_of(const Edn& value, bool is_string) {
    if (value.is("nil")) return {};
    return is_string ? value.text : canonical_text(value);
  }

  Client& client_of(const JepsenEvent& event) {
    const auto [found, is_new] = clients_.try_emplace(canonical_text(event.process));
    const std::string& name = found->first;
    if (is_new && std::from_chars(name.data(), name.data() + name.size(), found->second.number).ec != std::errc())
      found->second.number = static_cast<std::uint32_t>(clients_.size() - 1);
    return found->second;
  }

  void invoke(const JepsenEvent& event) {
    Client& client = client_of(event);
    if (client.open != nullptr)
      fail(event, "expected this process to complete its operation of line " + std::to_string(client.open->line));
    client.open = &event;
    client.operation = history_.operations.size();
    KvOperation& operation = history_.operations.emplace_back();
    operation.client = client.number;
    operation.function = function_of(event);
    operation.key = text_of(event.key, string_keys_);
    operation.invoked = time_;
    operation.line = event.line;
    if (operation.function == Function::kCas) {
      if (!event.value.is_pair()) fail(event, "expected [old new] as the value of :cas");
      operation.expected = text_of(event.value.items[0], string_values_);
      operation.value = text_of(event.value.items[1], string_values_);
    } else if (operation.function != Function::kRead) {
      operation.value = text_of(event.value, string_values_);
    }
  }

  void complete(const JepsenEvent& event) {
    Client& client = client_of(event);
    const JepsenEvent* invocation = std::exchange(client.open, nullptr);
    if (invocation == nullptr) fail(event, "expected an :invoke by this process before its " + event.type.text);
    const auto require_same = [&](const std::string& name, const Edn& found, const Edn& invoked) {
      if (found.is("nil") || canonical_text(found) == canonical_text(invoked)) return;
      fail(event, "expected the " + name + " of the invocation on line " + std::to_string(invocation->line) +
                      ", found " + canonical_text(found));
    };
    require_same("function", event.function, invocation->function);
    if (event.type.is(":info")) return;
    KvOperation& operation = history_.operations[client.operation];
    operation.returned = std::max(time_, operation.invoked);  // a failure need not have a :time
    operation.outcome = event.type.is(":ok") ? Outcome::kOk : Outcome::kFailed;
    if (operation.outcome == Outcome::kFailed) return;
    require_same("key", event.key, invocation->key);
    if (operation.function != Function::kRead) return require_same("value", event.value, invocation->value);
    if (!invocation->value.items.empty() && canonical_text(invocation->value) != canonical_text(event.value))
      fail(*invocation, "expected a history of registers, found a read with arguments");
    operation.observed = text_of(event.value, string_values_);
  }

  std::string_view file_;
  HistoryFile history_;
  std::unordered_map<std::string, Client> clients_;
  std::uint64_t time_ = 0;
  bool string_values_ = false;
  bool string_keys_ = true;
};

JepsenEvent read_event_map(EdnReader& reader, std::string_view file) {
  const std::size_t line = reader.line();
  return event_of(reader.read(), line, file);
}

JepsenEvent read_event_columns(EdnReader& reader) {
  JepsenEvent event{reader.line(), reader.read()};
  if (event.process.is(":nemesis")) return event;
  event.type = reader.read();
  event.function = reader.read();
  // Failures may be followed by an error message that is not EDN.
  if (!event.has_value()) return event;
  event.value = reader.read();
  // Jepsen's :error column is a keyword; anything else would be a value cut short.
  if (!reader.at_end() && !reader.read().text.starts_with(':'))
    reader.fail("expected one EDN value; put text that has spaces in quotes");
  return event;
}

// The line from its process on; empty if it is no event. An event's first keyword is its type, or :nemesis.
std::string_view event_in(std::string_view line) {
  std::string_view previous;
  for (std::string_view rest = support::trim(line); !rest.empty();) {
    const std::string_view word = rest.substr(0, rest.find_first_of(" \t"));
    const std::string_view next = support::trim(rest.substr(word.size()));
    if (word.find("{:") != std::string_view::npos) break;  // the test's options, or its analysis
    if (word == ":nemesis") return next.starts_with(":info") || next.starts_with(":invoke") ? rest : "";
    if (word.size() > 1 && word.front() == ':') {
      const bool is_number = !previous.empty() && previous.find_first_not_of("0123456789") == std::string_view::npos;
      if (previous.empty() || !(is_event_type(word) || (is_number && next.starts_with(':')))) break;
      return {previous.begin(), line.end()};
    }
    previous = word;
    rest = next;
  }
  return {};
}

// The map's own keys and values, without the contents of strings and of inner maps.
std::string outermost_text(std::string_view map) {
  std::string text;
  int depth = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < map.size(); ++at) {
    if (map[at] == '\\') {
      ++at;
    } else if (map[at] == '"') {
      in_string = !in_string;
    } else if (!in_string) {
      depth += static_cast<int>(map[at] == '{') - static_cast<int>(map[at] == '}');
      if (depth == 1) text += map[at];
    }
  }
  return text;
}

// An event that was logged as a map, which may be tagged: the whole message after a separator or the logger's dotted
// name. The analysis and error messages quote events too, but inside other maps or after a sentence.
std::string_view event_map_in(std::string_view line) {
  const std::size_t brace = line.find('{');
  const std::size_t space = line.find_last_of(" \t", brace);
  if (brace == std::string_view::npos || space == std::string_view::npos) return {};
  if (space + 1 != brace && line[space + 1] != '#') return {};
  const std::string_view before = support::trim(line.substr(0, space));
  const std::string_view word = before.substr(before.find_last_of(" \t") + 1);
  if (word.starts_with(':') || (word != "-" && word.find('.') == std::string_view::npos)) return {};
  const std::string outermost = outermost_text(line.substr(brace));
  for (const char* key : {":process ", ":type ", ":f "})
    if (outermost.find(key) == std::string::npos) return {};
  return line.substr(space + 1);
}

}  // namespace

HistoryFile pair_events(EventScanner& scan, std::string_view text, std::string_view file) {
  std::vector<JepsenEvent> events;
  const std::size_t other_lines = scan(text, file, [&](JepsenEvent& event) {
    events.push_back(std::move(event));
    return true;
  });
  HistoryFile history = EventPairing(file).pair(std::move(events));
  history.other_lines = other_lines;
  return history;
}

std::size_t scan_edn_events(std::string_view text, std::string_view file, EventSink take) {
  EdnReader reader(text, file);
  const bool is_vector = reader.take('[');
  const bool is_enclosed = is_vector || reader.take('(');
  for (std::uint64_t index = 0; is_enclosed ? !reader.take(is_vector ? ']' : ')') : !reader.at_end();) {
    JepsenEvent event = read_event_map(reader, file);
    require_increasing_index(event, index, file);
    if (!take(event)) return 0;
  }
  if (!reader.at_end()) reader.fail("expected nothing after the history's closing bracket");
  return 0;
}

std::size_t scan_log_events(std::string_view text, std::string_view file, EventSink take) {
  std::size_t other_lines = 0;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = support::trim(support::take_line(text));
    const std::string_view map = event_map_in(line);
    EdnReader reader(map.empty() ? event_in(line) : map, file, number);
    if (reader.at_end()) {
      if (!line.empty()) ++other_lines;
      continue;
    }
    JepsenEvent event = map.empty() ? read_event_columns(reader) : read_event_map(reader, file);
    if (!take(event)) break;
  }
  return other_lines;
}

}  // namespace parley::history
