#include "checker/scenario/repetition.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <fmt/format.h>
#include <map>
#include <utility>

#include "checker/scenario/term.hpp"
#include "support/error.hpp"

namespace parley::scenario {
namespace {

constexpr std::size_t kDeepestNesting = 32;
constexpr std::size_t kMostRepeatedBytes = std::size_t{4} << 20;

// The place of the first of `wanted` outside strings and comments, or the size of the line.
std::size_t find_in_code(std::string_view line, std::string_view wanted) {
  bool is_quoted = false;
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (!is_quoted && line[at] == '#' && !starts_with_digest(line.substr(at))) break;
    if (!is_quoted && wanted.find(line[at]) != std::string_view::npos) return at;
    if (line[at] == '"') is_quoted = !is_quoted;
    if (is_quoted && line[at] == '\\') ++at;
  }
  return line.size();
}

class Unroller {
 public:
  Unroller(std::string_view text, const std::string& file) : file_(file) {
    for (std::size_t start = 0; start <= text.size(); start += source_.back().size() + 1)
      source_.push_back(text.substr(start, text.find('\n', start) - start));
    match_blocks();
    write(0, source_.size(), false);
  }

  UnrolledText result;

 private:
  [[noreturn]] void fail(std::string_view expected) const {
    throw InputError(file_, fmt::format("line {}", line_ + 1), fmt::format("expected {}", expected));
  }

  void open(std::size_t line) { rest_ = source_[line_ = line]; }
  bool accept(std::string_view text) {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t"), rest_.size()));
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }
  bool is_at_end() { return accept("") && (rest_.empty() || rest_.front() == '#'); }
  std::string_view word() {
    accept("");
    std::size_t size = 0;
    while (size < rest_.size() && (std::isalnum(static_cast<unsigned char>(rest_[size])) != 0 || rest_[size] == '_'))
      ++size;
    return std::exchange(rest_, rest_.substr(size)).substr(0, size);
  }

  // Inside brackets, `repeat` and `end` are parts of a value.
  void match_blocks() {
    std::vector<std::size_t> begun;
    std::int64_t brackets = 0;
    for (std::size_t line = 0; line < source_.size(); ++line) {
      open(line);
      const std::string_view first = brackets > 0 ? "" : word();
      if (first == "repeat") begun.push_back(line);
      if (begun.size() > kDeepestNesting) fail("blocks that are nested less deeply");
      if (first == "end") {
        if (begun.empty() || !is_at_end()) fail("`end` alone in its line, after a `repeat`");
        ends_[begun.back()] = line;
        begun.pop_back();
      }
      for (std::size_t at = 0; (at = find_in_code(rest_, "[]{}()")) < rest_.size(); rest_.remove_prefix(at + 1))
        brackets += rest_[at] == '[' || rest_[at] == '{' || rest_[at] == '(' ? 1 : -1;
    }
    if (begun.empty()) return;
    open(begun.back());
    fail("an `end` for this `repeat`");
  }

  std::int64_t operand(std::size_t depth) {
    if (depth > kDeepestNesting) fail("a formula that is nested less deeply");
    if (accept("(")) {
      const std::int64_t inner = sum(depth + 1);
      if (!accept(")")) fail("one of + - * / % )");
      return inner;
    }
    const std::string_view name = word();
    if (const auto counter = counters_.find(name); counter != counters_.end()) return counter->second;
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), number);
    if (error != std::errc() || end != name.data() + name.size()) fail("a whole number, or the counter of a `repeat`");
    return number;
  }

  std::int64_t product(std::size_t depth) {
    for (std::int64_t value = operand(depth);;) {
      if (accept("*")) {
        if (__builtin_mul_overflow(value, operand(depth), &value)) fail("a smaller product");
        continue;
      }
      const bool divides = accept("/");
      if (!divides && !accept("%")) return value;
      const std::int64_t divisor = operand(depth);
      if (divisor <= 0 || value < 0) fail("a positive divisor, and a dividend of at least 0");
      value = divides ? value / divisor : value % divisor;
    }
  }

  std::int64_t sum(std::size_t depth) {
    for (std::int64_t value = product(depth);;) {
      const bool adds = accept("+");
      if (!adds && !accept("-")) return value;
      const std::int64_t term = product(depth);
      if (adds ? __builtin_add_overflow(value, term, &value) : __builtin_sub_overflow(value, term, &value))
        fail("a smaller sum");
    }
  }

  void spend_line() {
    repeated_ += source_[line_].size() + 1;
    if (repeated_ > kMostRepeatedBytes) fail("fewer repetitions: they may make at most 4 MiB of text");
  }

  void write_block(std::size_t head, std::size_t end) {
    word();
    accept("$");
    const std::int64_t count = operand(0);
    const bool has_counter = !is_at_end();
    const std::string_view name = has_counter && word() == "as" ? word() : "";
    const bool is_new_name = !name.empty() && name.front() > '9' && !counters_.contains(name);
    if (count < 0 || has_counter != is_new_name || !is_at_end())
      fail("`repeat COUNT`, or `repeat COUNT as NAME` with a name that is not in use");
    for (std::int64_t turn = 0; turn < count; ++turn) {
      if (has_counter) counters_[name] = turn;
      open(head);
      spend_line();
      write(head + 1, end, true);
    }
    counters_.erase(name);
  }

  void write(std::size_t first, std::size_t last, bool is_repeated) {
    for (std::size_t line = first; line < last; ++line) {
      open(line);
      if (is_repeated) spend_line();
      if (const auto block = ends_.find(line); block != ends_.end()) {
        write_block(line, block->second);
        line = block->second;
        continue;
      }
      for (std::size_t at = 0; is_repeated && (at = find_in_code(rest_, "$")) < rest_.size();) {
        result.text += std::exchange(rest_, rest_.substr(at + 1)).substr(0, at);
        result.text += std::to_string(operand(0));
      }
      result.text.append(rest_).append(line + 1 < source_.size() ? "\n" : "");
      result.lines.push_back(line + 1);
    }
  }

  const std::string& file_;
  std::vector<std::string_view> source_;
  std::map<std::size_t, std::size_t> ends_;  // of each block, by its first line
  std::map<std::string_view, std::int64_t> counters_;
  std::size_t line_ = 0;
  std::string_view rest_;  // of that line
  std::size_t repeated_ = 0;
};

}  // namespace

UnrolledText unroll(std::string_view text, const std::string& file) {
  return Unroller(text, file).result;
}

}  // namespace parley::scenario
