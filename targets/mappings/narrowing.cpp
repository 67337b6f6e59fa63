#include "targets/mappings/narrowing.hpp"

#include <algorithm>
#include <charconv>
#include <map>

#include "targets/mappings/tla_modules.hpp"

namespace parley::mappings {
namespace {

constexpr std::size_t kLeastDigits = 10;  // of an integer that is too large for either width
constexpr std::uint64_t kLargestGap = 1000;

using ByMagnitude = std::map<std::uint64_t, std::vector<Value*>>;

void collect_large(Value& value, const IntegerWidth& width, ByMagnitude& large) {
  if (value.kind == Value::Kind::kInteger && value.text.size() >= kLeastDigits) {
    const std::uint64_t magnitude = std::stoull(value.text.substr(value.text.starts_with('-') ? 1 : 0));
    if (magnitude > width.largest_kept) large[magnitude].push_back(&value);
  }
  for (Value& key : value.keys) collect_large(key, width, large);
  for (Value& item : value.items) collect_large(item, width, large);
}

}  // namespace

std::optional<std::size_t> narrow_integers(std::span<Value> events, const IntegerWidth& width) {
  ByMagnitude large;
  std::size_t exact_events = 0;
  for (Value& event : events) {
    collect_large(event, width, large);
    if (large.empty()) ++exact_events;
  }
  if (large.empty() || large.rbegin()->first <= width.largest) return std::nullopt;
  const std::uint64_t gap = std::min<std::uint64_t>(kLargestGap, (width.largest - width.largest_kept) / large.size());
  std::uint64_t previous = width.largest_kept;
  std::uint64_t stand_in = width.largest_kept;
  for (const auto& [magnitude, places] : large) {
    stand_in += std::min(gap, magnitude - previous);
    previous = magnitude;
    for (Value* place : places) {
      place->text.resize(place->text.starts_with('-') ? 1 : 0);
      place->text += std::to_string(stand_in);
    }
  }
  return exact_events;
}

void quote_wide_integers(std::span<Value> events, const IntegerWidth& width) {
  ByMagnitude large;
  for (Value& event : events) collect_large(event, width, large);
  for (auto wide = large.upper_bound(width.largest); wide != large.end(); ++wide)
    for (Value* place : wide->second) place->kind = Value::Kind::kString;
}

bool may_bound_stand_ins(std::string_view text, const IntegerWidth& width) {
  return std::ranges::any_of(tla_tokens(text), [&](std::string_view token) {
    std::uint64_t number = 0;
    std::from_chars(token.data(), token.data() + token.size(), number);
    return token == "^" || number > width.largest_kept;
  });
}

}  // namespace parley::mappings
