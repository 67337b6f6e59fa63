#include "checker/history/files/edn.hpp"

#include <algorithm>
#include <charconv>

#include <boost/locale/encoding_utf.hpp>

#include "support/error.hpp"

namespace parley::history {
namespace {

constexpr int kMaxEdnDepth = 64;

bool is_edn_space(char c) {
  return c == ' ' || c == ',' || (c >= '\t' && c <= '\r');
}

bool ends_token(char c) {
  return is_edn_space(c) || c == '(' || c == ')' || c == '[' || c == ']' || c == '{' || c == '}' || c == '"' ||
         c == ';';
}

// +1 and 1N are the integer 1.
std::string_view plain_integer(std::string_view atom) {
  if (!atom.starts_with('+') && !atom.ends_with('N')) return atom;
  std::string_view digits = atom.substr(atom.starts_with('+') ? 1 : 0);
  if (digits.ends_with('N')) digits.remove_suffix(1);
  return !digits.empty() && digits.find_first_not_of("-0123456789") == std::string_view::npos ? digits : atom;
}

}  // namespace

std::string canonical_text(const Edn& value) {
  using Kind = Edn::Kind;
  if (value.kind == Kind::kAtom) return std::string(plain_integer(value.text));
  if (value.kind == Kind::kTagged) return value.text + ' ' + canonical_text(value.items.front());
  std::string text;
  if (value.kind == Kind::kString) {
    for (const char c : value.text) text.append(c == '"' || c == '\\' ? "\\" : "") += c;
    return '"' + text + '"';
  }
  std::vector<std::string> parts;
  for (std::size_t at = 0; at < value.items.size(); ++at) {
    parts.push_back(canonical_text(value.items[at]));
    if (value.kind == Kind::kMap) parts.back() += ' ' + canonical_text(value.items[++at]);
  }
  if (value.kind != Kind::kSequence) std::sort(parts.begin(), parts.end());
  for (const std::string& part : parts) text.append(text.empty() ? "" : " ") += part;
  return value.kind == Kind::kSequence ? '[' + text + ']' : (value.kind == Kind::kSet ? "#{" : "{") + text + '}';
}

void EdnReader::fail(const std::string& expectation) const {
  throw InputError(file_, "line " + std::to_string(line_), expectation);
}

bool EdnReader::at_end() {
  while (!rest_.empty()) {
    if (is_edn_space(rest_.front())) {
      if (rest_.front() == '\n') ++line_;
      rest_.remove_prefix(1);
    } else if (rest_.front() == ';') {
      rest_.remove_prefix(std::min(rest_.find('\n'), rest_.size()));
    } else if (rest_.front() == '#' && rest_.starts_with("#_")) {
      rest_.remove_prefix(2);
      read();
    } else {
      return false;
    }
  }
  return true;
}

bool EdnReader::take(char bracket) {
  if (at_end() || rest_.front() != bracket) return false;
  rest_.remove_prefix(1);
  return true;
}

Edn EdnReader::read() {
  if (++depth_ > kMaxEdnDepth) fail("expected at most " + std::to_string(kMaxEdnDepth) + " levels of nesting");
  Edn value = read_value();
  --depth_;
  return value;
}

Edn EdnReader::read_value() {
  if (at_end()) fail("expected a value, found the end of the input");
  if (rest_.front() == ':') return {Edn::Kind::kAtom, read_token()};
  if (take('"')) return {Edn::Kind::kString, read_string()};
  if (take('[')) return read_collection(Edn::Kind::kSequence, ']');
  if (take('(')) return read_collection(Edn::Kind::kSequence, ')');
  if (take('{')) return read_collection(Edn::Kind::kMap, '}');
  Edn value{Edn::Kind::kAtom, read_token()};
  if (value.text == "#" && take('{')) return read_collection(Edn::Kind::kSet, '}');
  if (value.text.starts_with('#') && !value.text.starts_with("##") && !value.text.starts_with("#'")) {
    value.kind = Edn::Kind::kTagged;
    value.items.push_back(read());
  }
  return value;
}

Edn EdnReader::read_collection(Edn::Kind kind, char close) {
  const std::size_t opened = line_;
  Edn value{kind, {}};
  value.items.reserve(kind == Edn::Kind::kMap ? 12 : 3);  // a typical event, or a step of a transaction
  while (!take(close)) {
    if (at_end()) fail(std::string("expected ") + close + " for the bracket on line " + std::to_string(opened));
    value.items.push_back(read());
  }
  if (kind == Edn::Kind::kMap && value.items.size() % 2 != 0) fail("expected a value for each key of the map");
  return value;
}

std::string EdnReader::read_token() {
  std::size_t size = rest_.size() > 1 && rest_.front() == '\\' ? 2 : 0;  // a character, such as \]
  while (size < rest_.size() && !ends_token(rest_[size])) ++size;
  if (size == 0) fail(std::string("expected a value, found ") + rest_.front());
  std::string token(rest_.substr(0, size));
  rest_.remove_prefix(size);
  return token;
}

char16_t EdnReader::read_code_unit() {
  std::uint16_t unit = 0;
  if (rest_.size() < 6 || std::from_chars(&rest_[2], rest_.data() + 6, unit, 16).ptr != rest_.data() + 6)
    fail("expected four hexadecimal digits after \\u");
  rest_.remove_prefix(6);
  return unit;
}

std::string EdnReader::read_string() {
  constexpr std::string_view kEscapes = "\"\\ntrbf";
  constexpr std::string_view kEscaped = "\"\\\n\t\r\b\f";
  for (std::string text;;) {
    const auto* end = std::find_if(rest_.begin(), rest_.end(), [](char c) { return c == '"' || c == '\\'; });
    if (end == rest_.end()) fail("expected a closing quote");
    line_ += static_cast<std::size_t>(std::count(rest_.begin(), end, '\n'));
    text.append(rest_.begin(), end);
    rest_ = {end, rest_.end()};
    if (take('"')) return text;
    const std::string_view written = rest_;
    std::u16string units;
    while (rest_.starts_with("\\u")) units += read_code_unit();
    if (!units.empty()) {
      // Half a surrogate pair has no UTF-8. It stays as written, so that different strings stay different.
      const std::string decoded = boost::locale::conv::utf_to_utf<char>(units);
      const bool is_whole = boost::locale::conv::utf_to_utf<char16_t>(decoded) == units;
      text += is_whole ? std::string_view(decoded) : written.substr(0, written.size() - rest_.size());
      continue;
    }
    const std::size_t escape = rest_.size() > 1 ? kEscapes.find(rest_[1]) : std::string_view::npos;
    if (escape == std::string_view::npos) fail("expected a string escape, found " + std::string(rest_.substr(0, 2)));
    text += kEscaped[escape];
    rest_.remove_prefix(2);
  }
}

}  // namespace parley::history
