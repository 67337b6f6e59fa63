// The text of scenarios and terms.
#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>

#include <nlohmann/json.hpp>

#include "checker/scenario/repetition.hpp"
#include "checker/scenario/scenario.hpp"
#include "checker/scenario/typed.hpp"
#include "protocols/core/print.hpp"
#include "support/error.hpp"
#include "support/replace.hpp"
#include "support/text_file.hpp"

namespace parley::scenario {
namespace {

class ScenarioParser {
 public:
  ScenarioParser(std::string_view text, std::string_view file, std::span<const std::size_t> lines = {})
      : rest_(text), file_(file), lines_(lines) {}

  std::vector<Step> steps() {
    std::vector<Step> all;
    for (; !rest_.empty(); ++line_) {
      if (!is_at_end()) all.push_back(step());
      if (!is_at_end()) fail("the end of the line");
      accept("\n");
    }
    return all;
  }

  Term term() {
    Term made;
    is_in_value_ = true;
    skip_blanks();
    if (starts_with_digest(rest_)) {
      made.text = read_digest();
    } else if (accept("\"")) {
      made = {Term::Shape::kString, rest_of_string()};
    } else if (accept("[")) {
      read_items(Term::Shape::kList, "]", made);
    } else {
      accept(made.text = next_word());
      if (!made.text.empty() && rest_.starts_with('(')) {
        read_typed(made);
      } else if (accept("{")) {
        read_items(Term::Shape::kBraces, "}", made);
      }
      if (made.is_word("")) fail("a value, such as Vote{view: 1}");
    }
    is_in_value_ = depth_ > 0;
    while (accept_word("signed")) {
      if (!accept_word("by")) fail("by");
      made.signers.push_back(process());
    }
    return made;
  }

  bool is_at_end() {
    skip_blanks();
    return rest_.empty() || rest_.front() == '\n';
  }

 private:
  std::size_t in_file(std::size_t line) const {
    return lines_.empty() ? line : lines_[std::min(line, lines_.size()) - 1];
  }

  std::string read_digest() {
    accept("#");
    std::string digest = "#" + std::string(next_word());
    accept(next_word());
    if (!accept("(")) return digest;
    number<std::uint64_t>(1);
    if (!accept("bytes)")) fail("bytes)");
    return digest;
  }

  // Inside brackets, a value may go on in the next line.
  void skip_blanks() {
    while (!rest_.empty()) {
      const char next = rest_.front();
      if (next != ' ' && next != '\t' && next != '#' && (next != '\n' || depth_ == 0)) return;
      if (next == '#' && is_in_value_ && starts_with_digest(rest_)) return;
      line_ += next == '\n' ? 1U : 0U;
      rest_.remove_prefix(next == '#' ? std::min(rest_.find('\n'), rest_.size()) : 1);
    }
  }

  [[noreturn]] void fail(std::string_view expected) {
    constexpr std::size_t kShown = 30;
    std::string found = "the end of the line";
    if (!is_at_end())
      found = format_term(
          {Term::Shape::kString, std::string(rest_.substr(0, std::min(rest_.find_first_of(" \t\n"), kShown)))});
    if (first_line_ != line_) found += fmt::format(" in a value that starts in line {}", in_file(first_line_));
    throw InputError(file_, fmt::format("line {}", in_file(line_)),
                     fmt::format("expected {}, found {}", expected, found));
  }

  bool accept(std::string_view text) {
    skip_blanks();
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }

  std::string_view next_word() {
    skip_blanks();
    std::size_t size = 0;
    while (size < rest_.size() && is_word_character(rest_[size]) && rest_.substr(size, 2) != "->") ++size;
    return rest_.substr(0, size);
  }

  bool accept_word(std::string_view word) { return next_word() == word && accept(word); }

  template <class Number>
  Number number_in(std::string_view digits, std::string_view expected, int base = 10) {
    Number value = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value, base);
    if (error != std::errc() || end != digits.data() + digits.size()) fail(expected);
    return value;
  }

  template <class Number>
  Number number(Number least) {
    const auto value = number_in<Number>(next_word(), "a whole number");
    if (value < least) fail(fmt::format("at least {}", least));
    accept(next_word());
    return value;
  }

  std::uint32_t process() {
    const std::string_view word = next_word();
    const auto id = number_in<std::uint32_t>(word.starts_with('p') ? word.substr(1) : "", "a process, such as p0");
    accept(word);
    return id;
  }

  Processes processes(bool allows_any) {
    if (allows_any && accept("*")) return {};
    Processes list{process()};
    while (accept(",")) list.push_back(process());
    return list;
  }

  void read_ticks(Step& made) {
    constexpr std::size_t kMostDigits = 16;
    const bool is_clock = made.action == Action::kClock;
    const std::string expected =
        fmt::format("a number of ticks, with at most {} decimals", is_clock ? "twelve" : "two");
    const std::string_view word = next_word();
    const std::size_t point = std::min(word.find('.'), word.size());
    const std::string_view given = word.substr(std::min(point + 1, word.size()));
    if (point == 0 || point > kMostDigits || given.size() > (is_clock ? 12 : 2)) fail(expected);
    const std::string decimals = fmt::format("{:0<12}", given);
    made.time = number_in<std::uint64_t>(std::string(word.substr(0, point)) + decimals.substr(0, 2), expected);
    made.decimals = number_in<std::uint64_t>(decimals.substr(2), expected);
    accept(word);
  }

  char string_character() {
    if (rest_.empty() || rest_.front() == '\n') fail("a closing quote");
    return std::exchange(rest_, rest_.substr(1)).front();
  }

  // After \u, as in JSON. Returns UTF-8.
  std::string code_point() {
    constexpr std::size_t kOneUnit = 4;
    constexpr std::size_t kSurrogatePair = 10;
    for (const std::size_t size : {kOneUnit, kSurrogatePair}) {
      const auto decoded = nlohmann::json::parse(fmt::format(R"("\u{}")", rest_.substr(0, size)), nullptr, false);
      if (!decoded.is_string()) continue;
      rest_.remove_prefix(size);
      return decoded.get<std::string>();
    }
    fail("the four hex digits of a character");
  }

  std::string rest_of_string() {
    if (const std::size_t size = reflect::json_object_length(rest_); rest_.substr(size).starts_with('"'))
      return std::string(std::exchange(rest_, rest_.substr(size + 1)).substr(0, size));
    std::string text;
    for (char next = string_character(); next != '"'; next = string_character()) {
      if (next == '\\') {
        next = string_character();
        if (next == 'u') {
          text += code_point();
          continue;
        }
        if (next == 'x') {
          next = static_cast<char>(
              number_in<std::uint8_t>(std::string{string_character(), string_character()}, "two hex digits", 16));
        } else if (const std::size_t at = std::string_view("ntrbf").find(next); at != std::string_view::npos) {
          next = "\n\t\r\b\f"[at];
        }
      }
      text += next;
    }
    return text;
  }

  void read_items(Term::Shape shape, std::string_view close, Term& made) {
    constexpr int kDeepest = 100;
    if (++depth_ > kDeepest) fail("a value that is nested less deeply");
    made.shape = shape;
    while (!accept(close)) {
      Term item = term();
      const bool may_have_key = shape != Term::Shape::kList && made.keys.size() == made.items.size();
      if (may_have_key && accept(":")) {
        made.keys.push_back(std::exchange(item, term()));
      } else if (!made.keys.empty() || (shape == Term::Shape::kBraces && !made.text.empty())) {
        fail("a colon after the field's name");
      }
      made.items.push_back(std::move(item));
      if (!accept(",") && !rest_.starts_with(close)) fail(fmt::format("a comma or {}", close));
    }
    --depth_;
  }

  void read_typed(Term& made) {
    accept("(");
    read_items(Term::Shape::kTyped, ")", made);
    if (const std::string expected = expected_typed_form(made); !expected.empty()) fail(expected);
  }

  std::string rest_of_line() {
    if (is_at_end()) fail("a value");
    const std::string_view whole = rest_;
    while (!rest_.empty() && rest_.front() != '\n' && rest_.front() != '#')
      if (string_character() == '"') rest_of_string();
    const std::string_view text = whole.substr(0, whole.size() - rest_.size());
    return std::string(text.substr(0, text.find_last_not_of(" \t") + 1));
  }

  // A property may have any name, so a single word after `expect` is one.
  void read_action(Step& made) {
    const bool expects = accept_word("expect");
    if (ScenarioParser ahead = *this; expects && ahead.accept(ahead.next_word()) && ahead.is_at_end()) {
      made.action = Action::kExpectProperty;
      return;
    }
    made.is_negated = expects && accept_word("no");
    std::vector<std::string_view> known;
    for (std::size_t index = 0; index + 1 < syntax_table().size(); ++index) {
      made.action = static_cast<Action>(index);
      if (made.is_expectation() == expects && accept_word(known.emplace_back(syntax_table()[index].keyword))) return;
    }
    fail(fmt::format("{} or {}", fmt::join(known, ", "), expects ? "one property" : "expect"));
  }

  bool is_at_option() {
    const std::size_t size = next_word().size();
    return rest_.substr(size).starts_with('=');
  }

  void read_option(Step& made) {
    const bool selects =
        made.action == Action::kFire || (made.action != Action::kSend && !made.from.empty() && !made.to.empty());
    if (selects && accept("nth=")) {
      made.nth = number<std::uint32_t>(1);
    } else if (accept("choices=")) {
      made.choices = {number<std::uint64_t>(0)};
      while (accept(",")) made.choices.push_back(number<std::uint64_t>(0));
    } else if (accept("jitter=")) {
      made.jitter = number<std::uint64_t>(0);
    } else if (accept("cut=")) {
      made.cut = number<std::uint32_t>(1);
    } else if (accept("crash_at=")) {
      constexpr std::uint32_t kMostProcesses = 1U << 24;
      made.cut = {number<std::uint32_t>(1), {}};
      for (const std::uint32_t id : accept("reaches=") ? processes(false) : Processes{})
        made.cut.reached.insert({std::min(id, kMostProcesses)});
    } else {
      fail(fmt::format("{}choices=, jitter=, cut= or crash_at=", selects ? "nth=, " : ""));
    }
  }

  Step step() {
    Step made;
    first_line_ = line_;
    made.line = in_file(line_);
    read_action(made);
    const Syntax& syntax = syntax_table()[static_cast<std::size_t>(made.action)];
    if (made.action == Action::kVersion && next_word() != "1" && next_word() != kFormatVersion)
      fail(fmt::format("format version 1 or {}", kFormatVersion));
    if (made.action == Action::kRun && accept_word("until")) {
      if (!accept_word("quiet")) fail("quiet");
      return made;
    }
    if (syntax.has(Syntax::kMayBeBare) && is_at_end()) return made;
    if (syntax.has(Syntax::kText)) made.text = rest_of_line();
    while (syntax.has(Syntax::kGroups) && (made.groups.empty() || accept("|"))) made.groups.push_back(processes(false));
    if (syntax.has(Syntax::kFrom)) {
      made.from = processes(made.action != Action::kSend);
      if (!accept("->")) fail("-> between sender and receiver");
    }
    if (syntax.has(Syntax::kTo))
      made.to = processes((!made.is_declaration() || made.action == Action::kLatency) && made.action != Action::kStop &&
                          made.action != Action::kCrash);
    if (syntax.has(Syntax::kTerm) && !is_at_end() && !is_at_option()) made.term = term();
    if (syntax.has(Syntax::kTime)) read_ticks(made);
    while (syntax.has(Syntax::kNumbers) && made.numbers.size() < (made.action == Action::kCoin ? 3 : 1))
      made.numbers.push_back(made.numbers.size() == 2 ? number<std::uint32_t>(0) : number<std::uint64_t>(0));
    while ((made.runs_handler() || made.action == Action::kDrop) && is_at_option()) read_option(made);
    return made;
  }

  std::string_view rest_;
  std::string_view file_;
  std::span<const std::size_t> lines_;
  std::size_t line_ = 1;
  std::size_t first_line_ = 1;  // of the present step
  int depth_ = 0;
  bool is_in_value_ = false;
};

}  // namespace

Scenario parse_scenario(std::string_view text, const std::string& file) {
  std::string plain = support::normalize_text(std::string(text));
  replace_all(plain, "\u00a0", " ");  // text that was copied from a page
  const UnrolledText unrolled = unroll(plain, file);
  Scenario parsed{file, ScenarioParser(unrolled.text, file, unrolled.lines).steps()};
  // Format 1 marks a finding by its first line.
  if (plain.starts_with("# Found by parley") && !parsed.steps.empty() && parsed.steps.front().text == "1")
    parsed.steps.insert(parsed.steps.begin() + 1, {Action::kFound});
  return parsed;
}

std::optional<Term> parse_term(std::string_view text) try {
  ScenarioParser parser(text, "");
  Term term = parser.term();
  return parser.is_at_end() ? std::optional(std::move(term)) : std::nullopt;
} catch (const InputError&) {
  return std::nullopt;
}

}  // namespace parley::scenario
