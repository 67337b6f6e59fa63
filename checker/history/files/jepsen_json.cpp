// Jepsen's events as JSON. Each is parsed alone, so that operations and errors have a line.
#include <algorithm>
#include <cmath>

#include "checker/history/files/jepsen.hpp"
#include "checker/history/files/jepsen_event.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"

namespace parley::history {
namespace {

// The text up to the brace that closes its first one; all of it if there is none.
std::string_view first_json_object(std::string_view text) {
  std::int64_t depth = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '\\') ++at;
    if (c == '"') in_string = !in_string;
    if (c == '{' && !in_string) ++depth;
    if (c == '}' && !in_string && --depth == 0) return text.substr(0, at + 1);
  }
  return text;
}

Edn edn_of(const nlohmann::json& value) {
  if (value.is_null()) return {};
  if (value.is_string()) return {Edn::Kind::kString, value.get<std::string>()};
  if (value.is_number_float()) {  // JSON has one type of number, so 1.0 is 1
    constexpr double kMostExact = 0x1p53;
    const auto number = value.get<double>();
    if (std::abs(number) <= kMostExact && number == std::trunc(number)) return edn_of(std::llround(number));
  }
  if (value.is_primitive()) return {Edn::Kind::kAtom, support::write_json(value)};
  Edn collection{value.is_array() ? Edn::Kind::kSequence : Edn::Kind::kMap, {}};
  for (auto item = value.begin(); item != value.end(); ++item) {
    if (value.is_object()) collection.items.push_back({Edn::Kind::kString, item.key()});
    collection.items.push_back(edn_of(*item));
  }
  return collection;
}

// Reads the JSON that nearly all events consist of, several times faster than the full parser: one object of arrays,
// whole numbers, null and unescaped ASCII. Anything else, including every error, is left to the full parser.
class PlainJson {
 public:
  explicit PlainJson(std::string_view text) : rest_(text) {}

  bool read(Edn& value, int depth = 0) {
    constexpr int kMaxDepth = 8;
    constexpr std::size_t kMaxDigits = 19;
    if (take(depth == 0 ? '{' : '[')) return depth < kMaxDepth && read_items(value, depth);
    if (take('"')) {
      value.kind = Edn::Kind::kString;
      value.text = take_while([](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; });
      return rest_.starts_with('"') && take('"');
    }
    const std::string_view digits = take_while([](char c) { return c >= '0' && c <= '9'; });
    if (digits.empty()) return take_while([](char c) { return c >= 'a' && c <= 'z'; }) == "null";
    value.text = digits;
    return digits.size() == 1 || (digits.size() <= kMaxDigits && digits.front() != '0');
  }

 private:
  template <class Predicate>
  std::string_view take_while(Predicate matches) {
    const std::string_view taken(rest_.begin(), std::ranges::find_if_not(rest_, matches));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  bool take(char sign) {
    take_while([](char c) { return c == ' ' || c == '\n' || c == '\t'; });
    if (!rest_.starts_with(sign)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  bool read_items(Edn& value, int depth) {
    const bool is_object = depth == 0;
    value.kind = is_object ? Edn::Kind::kMap : Edn::Kind::kSequence;
    value.text.clear();
    std::vector<Edn>& items = value.items;
    items.reserve(is_object ? 12 : 4);
    if (!is_object && take(']')) return true;
    do {
      if (is_object && !(read(items.emplace_back(), 1) && items.back().kind == Edn::Kind::kString && take(':')))
        return false;
      if (!read(items.emplace_back(), depth + 1)) return false;
    } while (take(','));
    return take(is_object ? '}' : ']');
  }

  std::string_view rest_;
};

// JSON has no keywords, so it spells an event's keys, type, function and nemesis as strings.
Edn with_keywords(Edn event) {
  const auto make_keyword = [](Edn& name) {
    if (name.kind == Edn::Kind::kString)
      name = {Edn::Kind::kAtom, name.text.starts_with(':') ? name.text : ':' + name.text};
  };
  for (std::size_t at = 0; at + 1 < event.items.size(); at += 2) {
    Edn& key = event.items[at];
    make_keyword(key);
    if (key.is(":type") || key.is(":f") || key.is(":process")) make_keyword(event.items[at + 1]);
  }
  return event;
}

}  // namespace

bool is_jepsen_json(std::string_view text) {
  const std::string_view first = first_json_object(text);
  const auto mentions = [&](std::string_view name) { return first.find(name) != std::string_view::npos; };
  return !first.starts_with('{') || ((mentions("\"process\"") || mentions("\"f\"")) && !mentions("\"asked\""));
}

std::size_t scan_json_events(std::string_view text, std::string_view file, EventSink take) {
  std::size_t line = 1;
  // Drops so many bytes and the white space after them.
  const auto skip = [&](std::size_t bytes) {
    const std::string_view skipped = text.substr(0, text.find_first_not_of(" \t\r\n", bytes));
    line += static_cast<std::size_t>(std::ranges::count(skipped, '\n'));
    text.remove_prefix(skipped.size());
  };
  const auto take_sign = [&](char sign) {
    const bool is_next = text.starts_with(sign);
    if (is_next) skip(1);
    return is_next;
  };
  const auto place = [&] { return "line " + std::to_string(line); };
  skip(0);
  const bool is_array = take_sign('[');
  std::uint64_t index = 0;
  do {
    if (!text.starts_with('{')) throw InputError(file, place(), "expected an event as a JSON object");
    const std::string_view object = first_json_object(text);
    Edn value;
    if (!PlainJson(object).read(value)) value = edn_of(support::parse_json(object, std::string(file) + ": " + place()));
    JepsenEvent event = event_of(with_keywords(std::move(value)), line, file);
    require_increasing_index(event, index, file);
    if (!take(event)) return 0;
    skip(object.size());
  } while (is_array ? take_sign(',') : !text.empty());
  if (is_array && !take_sign(']')) throw InputError(file, place(), "expected a comma or the history's closing bracket");
  if (!text.empty()) throw InputError(file, place(), "expected nothing after the history's closing bracket");
  return 0;
}

}  // namespace parley::history
