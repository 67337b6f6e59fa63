#include "net/foreign/json_scan.hpp"

#include <charconv>
#include <cmath>

#include <nlohmann/json.hpp>

#include "support/json_text.hpp"

namespace parley::foreign {
namespace {

// The grammar of RFC 8259. Each function consumes one production and returns whether it was there.
class Scanner {
 public:
  using Visit = FunctionRef<void(std::string_view, std::string_view)>;

  explicit Scanner(std::string_view text) : text_(text) {}

  bool document(char open, const Visit& visit) {
    skip_space();
    if (peek() != open || !container(0, &visit)) return false;
    skip_space();
    return at_ == text_.size();
  }

 private:
  char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  std::string_view since(std::size_t begin) const { return text_.substr(begin, at_ - begin); }

  bool take(char wanted) {
    if (peek() != wanted) return false;
    ++at_;
    return true;
  }

  bool word(std::string_view wanted) {
    if (!text_.substr(at_).starts_with(wanted)) return false;
    at_ += wanted.size();
    return true;
  }

  bool take_any(std::string_view set) { return set.find(peek()) != std::string_view::npos && take(peek()); }

  void skip_space() {
    while (peek() == ' ' || peek() == '\t' || peek() == '\r' || peek() == '\n') ++at_;
  }

  bool digits() {
    const std::size_t begin = at_;
    while (peek() >= '0' && peek() <= '9') ++at_;
    return at_ > begin;
  }

  bool number() {
    take('-');
    if (!take('0') && !digits()) return false;
    if (take('.') && !digits()) return false;
    if (!take('e') && !take('E')) return true;
    take_any("+-");
    return digits();
  }

  bool escape() {
    if (!take('u')) return take_any("\"\\/bfnrt");
    for (int digit = 0; digit < 4; ++digit)
      if (!take_any("0123456789abcdefABCDEF")) return false;
    return true;
  }

  bool string() {
    if (!take('"')) return false;
    while (at_ < text_.size()) {
      const auto next = static_cast<unsigned char>(text_[at_++]);
      if (next == '"') return true;
      if (next < 0x20 || (next == '\\' && !escape())) return false;
    }
    return false;
  }

  bool value(int depth) {
    switch (peek()) {
      case '"':
        return string();
      case '{':
      case '[':
        return container(depth + 1, nullptr);
      case 't':
        return word("true");
      case 'f':
        return word("false");
      case 'n':
        return word("null");
      default:
        return number();
    }
  }

  bool container(int depth, const Visit* visit) {
    const char close = text_[at_++] == '{' ? '}' : ']';
    if (depth >= kMaxJsonDepth) return false;
    skip_space();
    if (take(close)) return true;
    do {
      skip_space();
      std::string_view name;
      if (close == '}') {
        const std::size_t quote = at_;
        if (!string()) return false;
        name = since(quote);
        skip_space();
        if (!take(':')) return false;
        skip_space();
      }
      const std::size_t begin = at_;
      if (!value(depth)) return false;
      if (visit != nullptr) (*visit)(name, since(begin));
      skip_space();
    } while (take(','));
    return take(close);
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

bool is_plain_string(std::string_view value) {
  return value.size() >= 2 && value.front() == '"' && value.find('\\') == std::string_view::npos;
}

template <class Number>
std::optional<Number> number_of(std::string_view value) {
  Number number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  return error == std::errc() && end == value.data() + value.size() ? std::optional(number) : std::nullopt;
}

}  // namespace

bool for_each_member(std::string_view text, FunctionRef<void(std::string_view, std::string_view)> visit) {
  return Scanner(text).document('{', [&](std::string_view name, std::string_view value) {
    if (is_plain_string(name)) return visit(name.substr(1, name.size() - 2), value);
    visit(string_of(name).value_or(std::string(name)), value);
  });
}

bool for_each_element(std::string_view text, FunctionRef<void(std::string_view)> visit) {
  return Scanner(text).document('[', [&](std::string_view, std::string_view value) { visit(value); });
}

std::string_view member_of(std::string_view object, std::string_view name) {
  std::string_view found;
  for_each_member(object, [&](std::string_view each, std::string_view value) {
    if (each == name) found = value;
  });
  return found;
}

std::optional<std::string> string_of(std::string_view value) {
  if (is_plain_string(value)) return std::string(value.substr(1, value.size() - 2));
  if (!value.starts_with('"')) return std::nullopt;
  const nlohmann::json parsed = nlohmann::json::parse(value, nullptr, false);
  return parsed.is_string() ? std::optional(parsed.get<std::string>()) : std::nullopt;
}

std::optional<std::int64_t> integer_of(std::string_view value) {
  if (const auto whole = number_of<std::int64_t>(value)) return whole;
  constexpr double kExact = 0x1p53;
  const auto real = number_of<double>(value);
  if (!real || !(std::abs(*real) < kExact) || std::floor(*real) != *real) return std::nullopt;
  return static_cast<std::int64_t>(*real);
}

std::string canonical(std::string_view value) {
  if (const auto whole = integer_of(value)) return std::to_string(*whole);
  // Integers beyond 64 bits, such as 128-bit ids, must not be rounded.
  if (is_plain_string(value) || value.find_first_not_of("-0123456789") == std::string_view::npos)
    return std::string(value);
  if (value.starts_with('"')) {
    const std::optional<std::string> text = string_of(value);
    return text ? json_string(*text) : std::string(value);
  }
  std::vector<std::string> parts;
  const bool is_object = for_each_member(value, [&](std::string_view name, std::string_view part) {
    parts.push_back(json_string(name) + ":" + canonical(part));
  });
  if (!is_object && !for_each_element(value, [&](std::string_view part) { parts.push_back(canonical(part)); }))
    return std::string(value);
  if (is_object) std::sort(parts.begin(), parts.end());
  std::string text = is_object ? "{" : "[";
  for (const std::string& part : parts) text.append(text.size() > 1 ? "," : "").append(part);
  return text + (is_object ? "}" : "]");
}

std::string json_string(std::string_view text) {
  const auto needs_escape = [](unsigned char c) { return c < 0x20 || c == '"' || c == '\\'; };
  if (std::none_of(text.begin(), text.end(), needs_escape)) return '"' + std::string(text) + '"';
  return support::write_json(std::string(text));
}

std::string excerpt(std::string_view text, std::size_t max_bytes) {
  std::string shown(text.substr(0, max_bytes));
  for (char& c : shown)
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = '?';
  return text.size() > max_bytes ? shown + "..." : shown;
}

}  // namespace parley::foreign
