#include "checker/history/key_model.hpp"

#include <algorithm>

namespace parley::history {

KeyModel::KeyModel(const KeyOperations& operations) {
  for (const KvOperation* operation : operations) {
    const Access access = access_of(*operation);
    if (access.guard != Guard::kNone) operands_.push_back(access.operand);
    has_append_ = has_append_ || access.update == Update::kAppend;
    has_mismatch_ = has_mismatch_ || access.guard == Guard::kDiffers;
  }
  std::sort(operands_.begin(), operands_.end());
  operands_.erase(std::unique(operands_.begin(), operands_.end()), operands_.end());
  for (const KvOperation* operation : operations) {
    const Access access = access_of(*operation);
    if (access.guard == Guard::kNone && access.update == Update::kNone) continue;
    KeyStep step{access.guard, access.update, 0, {}, {}, operation->invoked, operation->returned};
    if (access.guard != Guard::kNone) step.operand = value_of(access.operand).first;
    if (access.update == Update::kSet) step.written = value_of(access.text);
    if (access.update == Update::kAppend) step.suffix = access.text;
    steps_.push_back(step);
  }
  std::sort(steps_.begin(), steps_.end(), [](const KeyStep& a, const KeyStep& b) { return a.invoked < b.invoked; });
}

KeyValue KeyModel::extended(KeyValue value, std::string_view suffix) const {
  const auto part = [&](std::string_view operand) { return operand.substr(value.length, suffix.size()); };
  const auto begin = operands_.begin();
  const auto end = begin + value.last;
  const auto first = std::partition_point(begin + value.first, end, [&](auto text) { return part(text) < suffix; });
  const auto last = std::partition_point(first, end, [&](auto text) { return part(text) == suffix; });
  if (first == last) return {};
  return {static_cast<std::uint32_t>(first - begin), static_cast<std::uint32_t>(last - begin),
          value.length + static_cast<std::uint32_t>(suffix.size())};
}

KeyValue KeyModel::value_of(std::string_view text) const {
  if (has_append_) return extended({0, static_cast<std::uint32_t>(operands_.size()), 0}, text);
  const auto found = std::lower_bound(operands_.begin(), operands_.end(), text);
  if (found == operands_.end() || *found != text) return {};
  const auto index = static_cast<std::uint32_t>(found - operands_.begin());
  return {index, index + 1, static_cast<std::uint32_t>(text.size())};
}

// The first guard to see the initial value is invoked before any write or successful guard returns.
std::vector<KeyValue> KeyModel::initial_values() const {
  std::vector<KeyValue> values{KeyValue{}};
  std::uint64_t horizon = kNever;
  for (const KeyStep& step : steps_) {
    if (step.invoked > horizon) break;
    if (step.update == Update::kSet || step.guard == Guard::kEquals) horizon = std::min(horizon, step.returned);
    if (step.guard != Guard::kEquals) continue;
    const std::string_view operand = operands_[step.operand];
    values.push_back(value_of(has_append_ ? "" : operand));
    for (std::size_t at = 0; has_append_ && at < operand.size(); ++at)
      values.push_back(extended(values.back(), operand.substr(at, 1)));
  }
  std::sort(values.begin(), values.end());
  values.erase(std::unique(values.begin(), values.end()), values.end());
  return values;
}

bool KeyModel::allows(const KeyStep& step, KeyValue value) const {
  if (step.guard == Guard::kNone) return true;
  const bool equal = value.can_become(step.operand) && value.length == operands_[step.operand].size();
  return step.guard == (equal ? Guard::kEquals : Guard::kDiffers);
}

KeyValue KeyModel::after(const KeyStep& step, KeyValue value) const {
  if (step.update == Update::kAppend) return extended(value, step.suffix);
  return step.update == Update::kSet ? step.written : value;
}

}  // namespace parley::history
