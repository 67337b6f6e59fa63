#include "experiment/cluster/store_history.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <fmt/format.h>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <unordered_map>

#include "checker/history/linearizability.hpp"
#include "checker/history/registers.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/place.hpp"

namespace parley::cli {
namespace {

using nlohmann::json;

constexpr std::array<std::string_view, 3> kCalls{"put", "get", "cas"};  // by number

json to_json(const store::Exchange& exchange) {
  const store::Request& request = exchange.request;
  json object{{"client", exchange.client},
              {"call", kCalls.at(static_cast<std::size_t>(request.call))},
              {"key", request.text.name},
              {"asked", exchange.asked}};
  if (request.call != store::Call::kGet) object["value"] = request.text.value;
  if (request.call == store::Call::kCompareAndSet) object["expected"] = request.text.expected;
  if (exchange.answer)
    object.update({{"answered", exchange.answered}, {"done", exchange.answer->done}, {"holds", exchange.answer->text}});
  return object;
}

store::Call read_call(const faults::Place& place) {
  const std::string word = place.text();
  const auto found = std::find(kCalls.begin(), kCalls.end(), word);
  if (found == kCalls.end()) place.fail("expected get, put or cas, found \"" + word + "\"");
  return static_cast<store::Call>(found - kCalls.begin());
}

store::Exchange read_exchange(const faults::Place& line) {
  line.only({"client", "call", "key", "value", "expected", "asked", "answered", "done", "holds"});
  store::Exchange exchange;
  exchange.client = static_cast<std::uint32_t>(line.require("client").whole(0, ~std::uint32_t{0}));
  exchange.request.call = read_call(line.require("call"));
  exchange.request.text.name = line.require("key").text();
  if (exchange.request.call != store::Call::kGet) exchange.request.text.value = line.require("value").text();
  if (exchange.request.call == store::Call::kCompareAndSet)
    exchange.request.text.expected = line.require("expected").text();
  exchange.asked = line.require("asked").whole(0);
  if (const auto answered = line.find("answered")) {
    exchange.answered = answered->whole(exchange.asked);
    exchange.answer = store::Answer{line.require("done").flag(), 0, line.require("holds").text()};
  }
  return exchange;
}

constexpr std::uint32_t kKey = 0;  // each is judged apart

// Texts by numbers, of which the checker copies and compares many; the empty text is 0.
class Numbers {
 public:
  std::uint64_t of(const std::string& text) {
    return text.empty() ? 0 : numbers_.try_emplace(text, numbers_.size() + 1).first->second;
  }

 private:
  std::unordered_map<std::string, std::uint64_t> numbers_;
};

// REQUIRES: requests of one key.
history::RegisterHistory numbered(const StoreHistory& exchanges, Numbers& texts) {
  history::RegisterHistory history;
  for (const store::Exchange& exchange : exchanges) {
    const problems::TextOperation& text = exchange.request.text;
    problems::RegisterOperation call{exchange.request.call, kKey, texts.of(text.value), texts.of(text.expected)};
    history.push_back({exchange.client, std::move(call), std::nullopt, exchange.asked, history::kNever});
    if (!exchange.answer) continue;
    history.back().result = problems::RegisterResult{exchange.answer->done, texts.of(exchange.answer->text)};
    history.back().returned = exchange.answered;
  }
  return history;
}

[[noreturn]] void fail_to_write(const std::filesystem::path& path) {
  throw EnvironmentError("cannot write " + path.string() + ": check that its folder exists and has room");
}

struct Stopped {};

// Every step of a search carries out an operation, and so asks whether it is to go on.
struct StoppableRegisters : history::Registers {
  const std::function<bool()>& must_end;
  std::uint64_t start = 0;  // what the key holds before all

  State initial() const {
    State state;
    if (start != 0) state.numbers[kKey] = start;
    return state;
  }

  Result apply(State& state, const Call& call) const {
    if (must_end()) throw Stopped{};
    return Registers::apply(state, call);
  }
};

bool writes(const store::Exchange& exchange) {
  const store::Call call = exchange.request.call;
  return call == store::Call::kPut ||
         (call == store::Call::kCompareAndSet && (!exchange.answer || exchange.answer->done));
}

// What the request found if it was the first to be carried out; none where it looks at nothing.
std::optional<std::string> found_by(const store::Exchange& exchange) {
  const store::Call call = exchange.request.call;
  if (call == store::Call::kPut || (call == store::Call::kGet && !exchange.answer)) return std::nullopt;
  return call == store::Call::kCompareAndSet && writes(exchange) ? exchange.request.text.expected
                                                                 : exchange.answer->text;
}

// What the key may have held before: a store that runs has been written to by others. Whoever tells of it asked before
// any write was over.
std::vector<std::string> possible_starts(const StoreHistory& part) {
  std::uint64_t first_write = ~std::uint64_t{0};
  for (const store::Exchange& exchange : part)
    if (exchange.answer && writes(exchange)) first_write = std::min(first_write, exchange.answered);
  std::vector<std::string> starts;
  const auto add = [&](const std::string& text) {
    if (std::find(starts.begin(), starts.end(), text) == starts.end()) starts.push_back(text);
  };
  for (const store::Exchange& exchange : part)
    if (const auto found = found_by(exchange); found && exchange.asked <= first_write) add(*found);
  add({});
  return starts;
}

Verdict judge_key(const StoreHistory& part, const std::function<bool()>& must_end) {
  constexpr std::uint64_t kMostSteps = 2'000'000;  // some seconds
  Numbers texts;
  const history::RegisterHistory history = numbered(part, texts);
  Verdict verdict = Verdict::kViolated;
  for (const std::string& start : possible_starts(part)) {
    const StoppableRegisters registers{{}, must_end, texts.of(start)};
    const Verdict found = history::check_linearizability(registers, history, kMostSteps).verdict;
    if (found == Verdict::kHolds) return found;
    if (found == Verdict::kUnknown) verdict = found;
  }
  return verdict;
}

// Whether somebody else wrote, as no request here accounts for a text that was found. In a store that was new when
// these requests began (with_empty_start) nobody else is there, and such a text is invented.
bool shows_other_writers(const StoreHistory& part) {
  const std::vector<std::string> starts = possible_starts(part);
  std::set<std::string> known(starts.begin(), starts.end());
  for (const store::Exchange& exchange : part) {
    if (exchange.answer && exchange.answered == 0) return false;
    if (exchange.request.call != store::Call::kGet) known.insert(exchange.request.text.value);
  }
  return std::any_of(part.begin(), part.end(), [&](const store::Exchange& exchange) {
    return exchange.answer && !known.contains(exchange.answer->text);
  });
}

// What had been asked and answered when the clock was at `now`.
StoreHistory until(const StoreHistory& part, std::uint64_t now) {
  StoreHistory beginning;
  for (const store::Exchange& exchange : part) {
    if (exchange.asked > now) continue;
    beginning.push_back(exchange);
    if (exchange.answer && exchange.answered > now) beginning.back().answer.reset();
  }
  return beginning;
}

// Whatever follows explains no answer that came before: of a beginning that no order explains, all longer ones are
// neither. REQUIRES: no order explains `part`.
StoreHistory shortest_violation(const StoreHistory& part, const std::function<bool()>& must_end) {
  std::vector<std::uint64_t> answers;
  for (const store::Exchange& exchange : part)
    if (exchange.answer) answers.push_back(exchange.answered);
  std::sort(answers.begin(), answers.end());
  const auto first = std::partition_point(answers.begin(), answers.end(), [&](std::uint64_t now) {
    return judge_key(until(part, now), must_end) != Verdict::kViolated;
  });
  return until(part, first == answers.end() ? answers.back() : *first);
}

void judge_keys(const std::map<std::string, StoreHistory>& keys, const std::function<bool()>& must_end,
                PropertyVerdict& verdict, StoreHistory& part) {
  for (const auto& [key, exchanges] : keys) {
    const Verdict found = judge_key(exchanges, must_end);
    if (found == Verdict::kHolds) continue;
    if (found == Verdict::kViolated && shows_other_writers(exchanges)) {
      verdict.verdict = Verdict::kUnknown;
      verdict.note = fmt::format("others write to {} as well; ask for keys that nobody else uses", key);
      continue;
    }
    verdict.verdict = found;
    verdict.note = "too many requests at once on one key; use more keys";
    if (found == Verdict::kUnknown) continue;
    verdict.note = "no order explains the answers about " + key;
    part = exchanges;  // in case there is no time for less
    part = shortest_violation(exchanges, must_end);
    return;
  }
}

}  // namespace

void require_writable(const std::filesystem::path& path) {
  if (!std::ofstream(path, std::ios::binary | std::ios::app)) fail_to_write(path);
}

void write_history(const StoreHistory& history, const std::filesystem::path& path) {
  std::ofstream out(path, std::ios::binary | std::ios::trunc);
  for (const store::Exchange& exchange : history) out << faults::write_json(to_json(exchange)) << '\n';
  out.flush();
  if (!out) fail_to_write(path);
}

StoreHistory read_history(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in || std::filesystem::is_directory(path))
    throw InputError(path.string(), "", "expected a history; cannot read it");
  StoreHistory history;
  std::size_t number = 0;
  for (std::string line; std::getline(in, line);) {
    const std::string name = fmt::format("{}: line {}", path.string(), ++number);
    const json object = faults::parse_json(line, name);
    history.push_back(read_exchange(faults::Place(object, name)));
  }
  if (history.empty()) throw InputError(path.string(), "", "expected requests, a line each; the file is empty");
  return history;
}

StoreHistory with_empty_start(const StoreHistory& history) {
  std::set<std::string> keys;
  StoreHistory whole;
  for (const store::Exchange& exchange : history)
    if (const std::string& key = exchange.request.text.name; keys.insert(key).second)
      whole.push_back({0, {store::Call::kPut, {key, {}, {}}}, store::Answer{true, 0, {}}, 0, 0});
  whole.insert(whole.end(), history.begin(), history.end());
  return whole;
}

PropertyVerdict judge_history(const StoreHistory& history, StoreHistory& part, const std::function<bool()>& must_end) {
  const auto begin = std::chrono::steady_clock::now();
  std::map<std::string, StoreHistory> keys;
  for (const store::Exchange& exchange : history) keys[exchange.request.text.name].push_back(exchange);
  PropertyVerdict verdict{"linearizability", Verdict::kHolds};
  try {
    judge_keys(keys, must_end, verdict, part);
  } catch (const Stopped&) {
    if (part.empty()) verdict = {"linearizability", Verdict::kUnknown, 0, "stopped before all was judged"};
  }
  verdict.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  return verdict;
}

}  // namespace parley::cli
