#include "net/store/gateway/line_protocol.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "net/http/message.hpp"
#include "support/json_text.hpp"

namespace parley::store {
namespace {

// Where the JSON string that begins `text` ends, its quote included; npos when it does not.
std::size_t end_of_string(std::string_view text) {
  for (std::size_t at = 1; at < text.size(); ++at) {
    if (text[at] == '"') return at + 1;
    if (text[at] == '\\') ++at;
  }
  return std::string_view::npos;
}

std::optional<std::string> read_string(std::string_view quoted) {
  const nlohmann::json value = nlohmann::json::parse(quoted, nullptr, false);
  if (!value.is_string()) return std::nullopt;
  return value.get<std::string>();
}

// None where a string in quotes is broken, or touches its neighbour.
std::optional<std::vector<std::string>> split_words(std::string_view line) {
  std::vector<std::string> words;
  while (true) {
    line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    if (line.empty()) return words;
    const bool quoted = line.front() == '"';
    const std::size_t end = quoted ? end_of_string(line) : std::min(line.find(' '), line.size());
    if (end == std::string_view::npos || (end < line.size() && line[end] != ' ')) return std::nullopt;
    std::optional<std::string> word = quoted ? read_string(line.substr(0, end)) : std::string(line.substr(0, end));
    if (!word) return std::nullopt;
    words.push_back(*std::move(word));
    line.remove_prefix(end);
  }
}

bool is_plain(std::string_view text) {
  return !text.empty() && text != "NONE" && std::all_of(text.begin(), text.end(), [](char c) {
    return static_cast<unsigned char>(c) > ' ' && c != '"' && c != '\\' && c != '\x7f';
  });
}

std::string as_word(const std::string& text) {
  return is_plain(text) ? text : support::write_json(text);
}

std::string value_or_none(const Answer& answer) {
  return answer.text.empty() ? "NONE" : as_word(answer.text);
}

struct Form {
  std::string_view name;
  std::size_t words;
  std::string_view usage;
};
constexpr Form kForms[] = {{"GET", 2, "GET key"}, {"SET", 3, "SET key value"}, {"CAS", 4, "CAS key old new"},
                           {"DEL", 2, "DEL key"}, {"PING", 1, "PING"},         {"QUIT", 1, "QUIT"}};

Request request_of(std::vector<std::string> words) {
  const std::string& name = words[0];
  if (name == "GET") return {Call::kGet, {std::move(words[1]), {}, {}}};
  if (name == "SET") return {Call::kPut, {std::move(words[1]), std::move(words[2]), {}}};
  if (name == "DEL") return {Call::kPut, {std::move(words[1]), {}, {}}};
  return {Call::kCompareAndSet, {std::move(words[1]), std::move(words[3]), std::move(words[2])}};
}

}  // namespace

Line parse_line(std::string_view line) {
  std::optional<std::vector<std::string>> words = split_words(line);
  if (!words) return LineError{"expected words, or strings in quotes as JSON has them, divided by spaces"};
  const std::string name = words->empty() ? std::string() : words->front();
  const auto* form = std::find_if(std::begin(kForms), std::end(kForms), [&](const Form& f) { return f.name == name; });
  if (form == std::end(kForms)) return LineError{"expected GET, SET, CAS, DEL, PING or QUIT"};
  if (words->size() != form->words) return LineError{"expected " + std::string(form->usage)};
  if (name == "PING") return LineCommand::kPing;
  if (name == "QUIT") return LineCommand::kQuit;
  if ((name == "SET" || name == "CAS") && words->back().empty())
    return LineError{"expected a value that is not empty; DEL removes a key"};
  return request_of(*std::move(words));
}

bool looks_like_http(std::string_view line) {
  return line.substr(line.rfind(' ') + 1).starts_with("HTTP/") || http::to_lower(line.substr(0, 5)) == "host:";
}

std::string format_answer(Call call, const Answer& answer) {
  if (call == Call::kGet) return answer.text.empty() ? "NONE" : "VALUE " + as_word(answer.text);
  return answer.done ? "OK" : "FAILED " + value_or_none(answer);
}

}  // namespace parley::store
