#include "targets/servers/log_rule.hpp"

#include <cwchar>
#include <fmt/format.h>

#include "support/error.hpp"

namespace parley::servers {
namespace {

// Sets this thread's locale while it lives.
class LocaleScope {
 public:
  explicit LocaleScope(locale_t locale) : before_(uselocale(locale)) {}
  ~LocaleScope() { uselocale(before_); }
  LocaleScope(const LocaleScope&) = delete;
  LocaleScope& operator=(const LocaleScope&) = delete;

 private:
  locale_t before_;
};

// Not even a dot matches a zero or invalid byte, so each becomes a replacement character.
std::string as_characters(std::string_view bytes) {
  std::string text;
  while (!bytes.empty()) {
    std::mbstate_t state{};
    const std::size_t size = std::mbrlen(bytes.data(), bytes.size(), &state);  // NOLINT(*-mt-unsafe): own state
    const bool is_valid = size > 0 && size <= bytes.size();
    text += is_valid ? bytes.substr(0, size) : "\uFFFD";
    bytes.remove_prefix(is_valid ? size : 1);
  }
  return text;
}

}  // namespace

LogRule::LogRule(bool forbids, const std::string& name, const support::Place& pattern)
    : forbids_(forbids), property_(property_name(forbids ? "never_" : "sometimes_", name)), pattern_(pattern.text()) {
  if (pattern_.empty() || pattern_.find_first_of(std::string_view("\n\0", 2)) != std::string::npos)
    pattern.fail("expected a pattern for one line");
  // The C library would take \d for a plain d, and the rule would hold in vain.
  for (std::size_t at = 0; (at = pattern_.find('\\', at)) != std::string::npos; at += 2)
    if (const char next = pattern_[at + 1]; std::isalpha(static_cast<unsigned char>(next)) != 0 &&
                                            std::string_view("bBsSwW").find(next) == std::string_view::npos)
      pattern.fail(fmt::format("expected a regular expression as for grep -E, which has no \\{}", next));
  auto* const utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  if (utf8 == nullptr) throw EnvironmentError("patterns for log lines need the locale C.UTF-8");
  locale_.reset(utf8, freelocale);
  const LocaleScope scope(locale_.get());
  const auto compiled = std::make_shared<regex_t>();
  if (const int error = regcomp(compiled.get(), pattern_.c_str(), REG_EXTENDED | REG_NOSUB); error != 0) {
    std::array<char, 100> reason{};
    regerror(error, compiled.get(), reason.data(), reason.size());
    pattern.fail(fmt::format("expected a regular expression as for grep -E: {}", reason.data()));
  }
  compiled_ = {compiled.get(), [compiled](regex_t*) { regfree(compiled.get()); }};
}

bool LogRule::matches(const std::string& line) const {
  const LocaleScope scope(locale_.get());
  return regexec(compiled_.get(), as_characters(line).c_str(), 0, nullptr, 0) == 0;
}

std::string property_name(std::string prefix, std::string_view text) {
  for (const char character : text) {
    const auto code = static_cast<unsigned char>(character);
    const bool is_special =
        std::iscntrl(code) != 0 || std::string_view(":,#%+").find(character) != std::string_view::npos;
    prefix += is_special ? fmt::format("%{:02x}", code) : std::string(1, character == ' ' ? '+' : character);
  }
  return prefix;
}

}  // namespace parley::servers
