#include "checker/history/kv_history.hpp"

#include <fmt/format.h>

namespace parley::history {

Access access_of(const KvOperation& operation) {
  const std::optional<std::string>& observed = operation.observed;
  const std::string_view value = operation.value;
  if (operation.outcome == Outcome::kFailed) return {};
  if (operation.outcome == Outcome::kMismatch) {
    if (operation.function != Function::kCas || observed == operation.expected) return {Guard::kImpossible};
    return observed ? Access{Guard::kEquals, *observed} : Access{Guard::kDiffers, operation.expected};
  }
  if (operation.function == Function::kRead) return observed ? Access{Guard::kEquals, *observed} : Access{};
  if (operation.function == Function::kAppend) {
    if (!observed) return value.empty() ? Access{} : Access{Guard::kNone, {}, Update::kAppend, value};
    // An append that reports the new value is a compare-and-set.
    const std::string_view after = *observed;
    if (!after.ends_with(value)) return {Guard::kImpossible};
    return {Guard::kEquals, after.substr(0, after.size() - value.size()), Update::kSet, after};
  }
  if (observed && *observed != value) return {Guard::kImpossible};
  if (operation.function == Function::kWrite) return {Guard::kNone, {}, Update::kSet, value};
  if (operation.expected != value) return {Guard::kEquals, operation.expected, Update::kSet, value};
  return operation.outcome == Outcome::kPending ? Access{} : Access{Guard::kEquals, value};
}

std::string printable_value(std::string_view value, std::size_t max_bytes) {
  if (value.empty()) return "nil";
  std::string kept(value);
  if (value.size() > max_bytes) {
    const auto character_start = [&](std::size_t at) {
      for (int back = 0; back < 3 && at > 0 && (value[at] & 0xc0) == 0x80; ++back) --at;
      return at;
    };
    const std::size_t cut = character_start(max_bytes / 2);
    kept.replace(cut, character_start(value.size() - max_bytes / 2) - cut, "...");
  }
  std::string text;
  for (const char c : kept)
    text += static_cast<unsigned char>(c) < 0x20 || c == 0x7f ? fmt::format("\\x{:02x}", int{c}) : std::string(1, c);
  return text;
}

}  // namespace parley::history
