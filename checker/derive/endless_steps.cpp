#include "checker/derive/endless_steps.hpp"

#include <algorithm>

namespace parley::derive {
namespace {

// Of the sender's record.
Record entries_before(const Path& path) {
  const auto read = path.before.find(path.input.origin);
  return read == path.before.end() ? Record() : read->second;
}

void add_emptied_cells(const Path& path, Items& cells) {
  for (const auto& [cell, entry] : entries_before(path))
    if (entry != kAbsent && entry_of(path.after, cell) == kAbsent) cells.insert(cell);
}

bool fills_for_good(const Path& path, const Items& emptied) {
  return std::ranges::any_of(entries_before(path), [&](const auto& read) {
    return read.second == kAbsent && entry_of(path.after, read.first) != kAbsent && !emptied.contains(read.first);
  });
}

}  // namespace

bool has_effect(const Path& path, Effect::Kind kind, Item item) {
  return std::ranges::any_of(path.effects, [&](const Effect& one) { return one.kind == kind && one.item == item; });
}

std::vector<const Transition*> endless_steps(const Process& process, bool is_byzantine) {
  std::vector<const Transition*> steps;
  std::map<std::size_t, Items> emptied;  // by location
  for (const Transition& one : process.transitions) {
    if (one.source != one.target) continue;
    add_emptied_cells(*one.path, emptied[one.source]);
    if (!one.path->effects.empty()) steps.push_back(&one);  // the others matter to nobody
  }
  std::erase_if(steps, [&](const Transition* one) { return fills_for_good(*one->path, emptied[one->source]); });
  for (std::size_t removed = 1; removed > 0;) {
    Items sent;
    std::set<std::pair<std::size_t, Item>> armed;  // with their locations
    for (const Transition* one : steps)
      for (const Effect& effect : one->path->effects) {
        if (effect.kind == Effect::Kind::kSend) sent.insert(effect.item);
        if (effect.kind == Effect::Kind::kSetTimer) armed.emplace(one->source, effect.item);
      }
    removed = std::erase_if(steps, [&](const Transition* one) {
      const Input& input = one->path->input;
      if (input.kind == Input::Kind::kTimer) return !armed.contains({one->source, input.item});
      return !sent.contains(input.item) && (!is_byzantine || input.origin == kSelf);
    });
  }
  return steps;
}

}  // namespace parley::derive
