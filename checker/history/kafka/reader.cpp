// Reads histories of logs. Jepsen's operations are lists of steps; those of `attack --bin` are the requests themselves.
#include <algorithm>
#include <charconv>
#include <utility>

#include "checker/history/files/jepsen_event.hpp"
#include "checker/history/kafka/history.hpp"
#include "support/error.hpp"

namespace parley::kafka {
namespace {

using history::Edn;
using history::JepsenEvent;

// JSON has strings for keywords, and for the numbers that name a map's members.
std::string plain_name(const Edn& value) {
  return value.items.empty() ? value.text.substr(value.text.starts_with(':') ? 1 : 0) : canonical_text(value);
}

bool is_step(const Edn& step, std::string_view name) {
  return step.kind == Edn::Kind::kSequence && !step.items.empty() && plain_name(step.items[0]) == name;
}

bool has_steps(const Edn& value) {
  return value.kind == Edn::Kind::kSequence && !value.items.empty() &&
         (is_step(value.items[0], "send") || is_step(value.items[0], "poll"));
}

bool is_on_logs(const JepsenEvent& event) {
  for (const char* name : {":send", ":poll", ":commit_offsets", ":list_committed_offsets", ":assign", ":subscribe",
                           ":crash", ":debug-topic-partitions"})
    if (event.function.is(name)) return true;
  return has_steps(event.value);
}

class LogReader {
 public:
  explicit LogReader(std::string_view file) : file_(file) {}

  std::optional<HistoryFile> read(std::string_view text) {
    found_.other_lines = history::scan_events(text, file_, [this](JepsenEvent& event) { return take(event); });
    found_.moments = history::moments_of(times_, file_);
    found_.moments.insert(found_.moments.begin(), 0);
    return found_.operations == 0 ? std::nullopt : std::optional(std::move(found_));
  }

 private:
  struct Process {
    std::uint32_t number = 0;
    Event invoked = 0;
    std::string function;
    std::optional<std::vector<std::pair<std::string, std::string>>> sending;  // keys and messages of its open operation
    std::vector<std::pair<std::string, decltype(Log::commits)::iterator>> committing;  // with their keys
    std::map<std::string, std::int64_t> positions;
    bool is_subscribed = false;  // then a rebalance may move its positions
  };

  void require(bool holds, const char* what, const Edn& found) const {
    if (holds) return;
    throw InputError(
        file_, "line " + std::to_string(line_),
        std::string("expected ") + what + ", found " + history::printable_value(canonical_text(found), 60));
  }

  std::int64_t offset_of(const Edn& value) const {
    std::int64_t offset = 0;
    const char* const end = value.text.data() + value.text.size();
    const auto [stop, error] = std::from_chars(value.text.data(), end, offset);
    require(error == std::errc() && stop == end && offset > INT64_MIN && offset < INT64_MAX, "an integer offset",
            value);
    return offset;
  }

  Entry entry_of(const Edn& pair) const {
    require(pair.is_pair(), "[offset message]", pair);
    return {offset_of(pair.items[0]), canonical_text(pair.items[1]), line_};
  }

  void for_each_key(const Edn& map, FunctionRef<void(const std::string&, const Edn&)> visit) const {
    require(map.kind == Edn::Kind::kMap || map.is("nil"), "a map with a member for each key", map);
    for (std::size_t at = 0; at < map.items.size(); at += 2) visit(plain_name(map.items[at]), map.items[at + 1]);
  }

  // `send` gets a key and a message, perhaps with its offset. `poll` gets a map.
  void for_each_step(const JepsenEvent& event, FunctionRef<void(const std::string&, const Edn&)> send,
                     FunctionRef<void(const Edn&)> poll) const {
    if (has_steps(event.value)) {
      for (const Edn& step : event.value.items) {
        const bool sends = is_step(step, "send") && step.items.size() == 3;
        require(sends || (is_step(step, "poll") && step.items.size() <= 2), "[:send key message] or [:poll]", step);
        if (sends) send(plain_name(step.items[1]), step.items[2]);
        if (step.is_pair()) poll(step.items[1]);
      }
    } else if (event.function.is(":send")) {
      require(event.value.is_pair(), "[key [offset message]]", event.value);
      send(plain_name(event.value.items[0]), event.value.items[1]);
    } else if (event.function.is(":poll")) {
      poll(event.value);
    }
  }

  bool take(const JepsenEvent& event) {
    line_ = event.line;
    if (event.process.is(":nemesis")) return ++found_.nemesis_events, true;
    if (found_.operations == 0 && !is_on_logs(event)) return false;
    require(event.has_value() || event.type.is(":fail") || event.type.is(":info"),
            "the type :invoke, :ok, :fail or :info", event.type);
    Process& process = processes_[canonical_text(event.process)];
    if (process.number == 0) process.number = static_cast<std::uint32_t>(processes_.size());
    times_.push_back(event.time_by(process.number));
    require(!process.sending || !event.type.is(":invoke"), "this process to complete its operation", event.type);
    if (!process.sending) invoke(event, process);
    if (event.type.is(":invoke")) return true;
    require(event.function.text == process.function, "the function of the invocation", event.function);
    event.type.is(":ok") ? succeed(event, process) : process.positions.clear();
    if (event.type.is(":fail") && process.sending)
      for (const auto& [key, message] : *process.sending) found_.logs[key].sends[message].extract(process.invoked);
    for (const auto& [key, commit] : std::exchange(process.committing, {}))
      if (event.type.is(":fail")) found_.logs[key].commits.erase(commit);
    process.sending.reset();
    return true;
  }

  // Also for a completion without an invocation.
  void invoke(const JepsenEvent& event, Process& process) {
    require(is_on_logs(event), "an operation on logs, such as :send or :poll", event.function);
    ++found_.operations;
    process.invoked = event.type.is(":invoke") ? times_.size() : 0;
    process.function = event.function.text;
    auto& sending = process.sending.emplace();
    if (!has_steps(event.value)) process.positions.clear();
    if (event.function.is(":assign") || event.function.is(":subscribe"))
      process.is_subscribed = event.function.is(":subscribe");
    const auto send = [&](const std::string& key, const Edn& value) {
      // An invocation knows no offset, so any other pair in it is the message.
      const bool has_offset = value.is_pair() && (!event.type.is(":invoke") || value.items[0].is("nil"));
      sending.emplace_back(key, canonical_text(has_offset ? value.items[1] : value));
      found_.logs[key].sends[sending.back().second].insert(process.invoked);
    };
    for_each_step(event, send, [&](const Edn& offsets) {
      if (!event.type.is(":invoke")) return;
      for_each_key(offsets,
                   [&](const std::string& key, const Edn& offset) { process.positions[key] = offset_of(offset); });
    });
    if (!event.function.is(":commit_offsets")) return;
    for_each_key(event.value, [&](const std::string& key, const Edn& offset) {
      process.committing.emplace_back(key, found_.logs[key].commits.emplace(process.invoked, offset_of(offset)));
    });
  }

  void add_poll(Process& process, const std::string& key, const Edn& list) {
    require(list.kind == Edn::Kind::kSequence || list.is("nil"), "a list of [offset message]", list);
    if (list.items.empty()) return;
    Poll& poll = found_.logs[key].polls.emplace_back();
    poll.returned = times_.size();
    if (process.positions.contains(key) && !process.is_subscribed) poll.from = process.positions[key];
    for (const Edn& pair : list.items) poll.entries.push_back(entry_of(pair));
    process.positions[key] = poll.entries.back().offset + 1;
  }

  void succeed(const JepsenEvent& event, Process& process) {
    const auto send = [&](const std::string& key, const Edn& pair) {
      found_.logs[key].acknowledged[canonical_text(event.process)].push_back(entry_of(pair));
    };
    for_each_step(event, send, [&](const Edn& lists) {
      for_each_key(lists, [&](const std::string& key, const Edn& list) { add_poll(process, key, list); });
    });
    if (!event.function.is(":list_committed_offsets")) return;
    for_each_key(event.value, [&](const std::string& key, const Edn& offset) {
      found_.logs[key].listings.push_back({offset_of(offset), times_.size(), line_});
    });
  }

  std::string_view file_;
  std::size_t line_ = 0;
  HistoryFile found_;
  std::vector<history::EventTime> times_;
  std::map<std::string, Process> processes_;
};

}  // namespace

std::optional<HistoryFile> parse_logs(std::string_view text, std::string_view file) {
  return LogReader(file).read(text);
}

}  // namespace parley::kafka
