// A tally of the state has a cell in each record. A step reads those entries as it needs them, and keeps its changes in
// the tally itself. They become writes once the handler has returned, when it is known which tallies are kept.
#include <algorithm>

#include "checker/derive/cpp/step.hpp"
#include "checker/derive/records.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::derive::cpp {
namespace {

// A vote, or a few votes together, has no more values. A table that counts something has no bound.
constexpr std::size_t kMostEntries = 64;

constexpr const char* kMovedAdvice =
    "a tally is kept or used after std::move, which need not empty it; take it with std::exchange(tally, {})";

}  // namespace

// Before the step. That of another process may be any, and is drawn when it is first needed.
Item Step::first_entry(Who who, Item cell) {
  if (cell == 0) return kAbsent;
  if (who == kSelf) return entry_of(*start_.own, cell);
  if (Record& record = path.before[who]; !record.contains(cell)) {
    std::vector<Item> options{kAbsent};
    std::ranges::copy(words_.entries[cell], std::back_inserter(options));
    record[cell] = options[fork(options.size())];
  }
  return path.before[who][cell];
}

// Before the step.
Linear Step::counter(const std::vector<CellTest>& tests) {
  const Variable variable = words_.counter_of(tests);
  std::int64_t known = matches(*start_.own, {tests}) ? 1 : 0;
  for (const auto& read : path.before) {
    const bool has_all =
        std::ranges::all_of(tests, [&](const CellTest& one) { return read.second.contains(one.cell); });
    if (read.first != kMember && has_all && matches(read.second, {tests})) ++known;
  }
  if (known > 0) path.condition.insert(at_least_zero({{variable, 1}}, -known));
  return {{{variable, 1}}};
}

bool Step::is_member(const Tally& set, Who who, Item entry) {
  if (entry != kAbsent) return entry == kIn;
  return set.base == Tally::Base::kCorrect ? first_entry(who, kCorrectCell) == kIn : set.base == Tally::Base::kAll;
}

bool Step::contains(const Tally& set, Operand id) {
  if (set.moved.is_set) give_up(kMovedAdvice);
  const Who who = who_of(id);
  const auto changed = set.members.find(who);
  return is_member(set, who, changed == set.members.end() ? first_entry(who, set.cell) : changed->second);
}

// The monitor's record of a process may depend only on that one's outputs, so there it ignores the base.
void Step::put(Tally& set, Operand id, bool is_in) {
  const bool is_as_base = !is_of_monitor() && is_in == (set.base == Tally::Base::kAll);
  set.members[who_of(id)] = is_as_base ? kAbsent : is_in ? kIn : kOut;
}

Operand Step::size_of(const Tally& set) {
  if (set.moved.is_set) give_up(kMovedAdvice);
  Linear size;
  for (const auto& [who, entry] : set.members)
    size.growth += (is_member(set, who, entry) ? 1 : 0) - (is_member(set, who, first_entry(who, set.cell)) ? 1 : 0);
  const bool is_all = set.base == Tally::Base::kAll;
  if (is_all) size.terms[kN] = 1;
  if (const Item differing = is_all ? kOut : kIn; words_.entries[set.cell].contains(differing))
    size = plus(size, counter({{set.cell, differing}}), is_all ? -1 : 1);
  if (set.base == Tally::Base::kCorrect) {
    std::vector<CellTest> untouched{{kCorrectCell, kIn}};
    if (!words_.entries[set.cell].empty()) untouched.push_back({set.cell, kAbsent});
    size = plus(size, counter(untouched));
  }
  return words_.operand_of(size);
}

// A set that a monitor never changes needs no counter. Some process is correct, since n > t.
bool Step::is_empty(const Tally& set) {
  if (is_of_monitor() && !set.moved.is_set && set.members.empty() && words_.is_unwritten(set.cell))
    return set.base == Tally::Base::kNobody;
  return is_less(size_of(set), {1, 0, true});
}

bool Step::pick_member(const Tally& set, Operand& id) {
  if (start_.input.kind != Input::Kind::kProperty || path.before.contains(kMember) || !set.members.empty() ||
      set.base == Tally::Base::kAll)
    give_up("a standard problem needs the correct processes as problem() is given them; assign that set");
  if (fork(2) == 0) return false;
  id = {0, kMembersId};
  is_void = !contains(set, id);
  return !is_void;
}

void Step::require_member() {
  const auto member = path.before.extract(kMember);
  if (member.empty() || is_void) return;
  std::vector<CellTest> tests;
  for (const auto& [cell, entry] : member.mapped()) tests.push_back({cell, entry});
  path.condition.insert(at_least_zero({{words_.counter_of(tests), 1}}, -1));
}

const reflect::Value& Step::value_of(const Tally& table, Item entry) const {
  return entry == kAbsent ? table.blank : words_.table_entries[entry];
}

void* Step::entry(const Tally& table, Operand id) {
  if (table.moved.is_set) give_up(kMovedAdvice);
  if (table.base != Tally::Base::kAll) give_up("a PerProcess has no entries; make it with config.n in initial()");
  const Who who = who_of(id);
  for (auto& [owner, value] : table.entries)
    if (owner == who) return value.data();
  return table.entries.emplace_back(who, value_of(table, first_entry(who, table.cell))).second.data();
}

Operand Step::count(const Tally& table, FunctionRef<bool(const void*)> is_counted) {
  if (table.moved.is_set) give_up(kMovedAdvice);
  if (table.base != Tally::Base::kAll) return {};
  const auto weight = [&](const reflect::Value& value) { return is_counted(value.data()) ? 1 : 0; };
  Linear total = plus({}, {{{kN, 1}}}, weight(table.blank));
  for (const Item entry : words_.entries[table.cell])
    if (const int factor = weight(value_of(table, entry)) - weight(table.blank); factor != 0)
      total = plus(total, counter({{table.cell, entry}}), factor);
  for (const auto& [who, value] : table.entries)
    total.growth += weight(value) - weight(value_of(table, first_entry(who, table.cell)));
  return words_.operand_of(total);
}

void Step::settle_tally(const Tally& tally, bool is_new, std::string_view field) {
  if (tally.moved.is_set) give_up(kMovedAdvice, field);
  if (!settled_.insert(tally.cell).second) give_up("a copy of a tally is kept beside it; keep only one", field);
  for (const auto& [who, value] : std::exchange(tally.entries, {})) {
    const std::string key = key_of(value.ref(), false, field);
    const bool is_blank = key == key_of(tally.blank.ref(), false, field);
    tally.members[who] =
        is_blank ? kAbsent : words_.table_entries.number_of(std::to_string(tally.cell) + ':' + key, value);
  }
  for (const auto& [who, entry] : std::exchange(tally.members, {})) {
    if (entry == (is_new ? kAbsent : first_entry(who, tally.cell))) continue;
    if (who != kSelf && who != start_.input.origin)
      give_up("a tally gets an entry for a third process; add only the sender or context.self()", field);
    if (words_.entries[tally.cell].size() >= kMostEntries && !words_.entries[tally.cell].contains(entry))
      give_up("the entries of a PerProcess take too many values; keep one vote of each process in it", field);
    words_.learn_entry(tally.cell, entry);
    writes_[{who, tally.cell}] = entry;
    if (is_new && who != kSelf) path.before[who][tally.cell] = kAbsent;
    if (is_new && !is_of_monitor())
      path.condition.insert(at_least_zero({{words_.counter_of({{tally.cell, entry}}), -1}}));
  }
}

// A new tally gets the cell of its position, which is the same in all processes if it is there for the same votes.
// So an element of a list is known by its content, such as the value that its tally is for, and not by its index.
void Step::settle_parts(reflect::ConstRef value, const std::string& position, std::string_view field,
                        const std::vector<std::int64_t>& keys, Control& after) {
  const reflect::Type& type = *value.type;
  if (type.kind == reflect::Kind::kErased) {
    if (type.slot < slot::kSet) return;
    const auto& tally = reflect::as<Tally>(value);
    const bool is_new = tally.cell == 0;
    // The types of two tallies at one position are the same, so the entries of a cell are of one type.
    for (std::size_t epoch = 0; tally.cell == 0; ++epoch)
      if (const Item cell = words_.cell_of(std::to_string(epoch) + position); after.cells.insert(cell).second)
        tally.cell = cell;
    if (!keys.empty()) words_.keys.try_emplace(tally.cell, keys);
    // To learn it later would mean to begin anew.
    if (type.slot == slot::kSet)
      words_.entries.try_emplace(tally.cell, Items{tally.base == Tally::Base::kNobody ? kIn : kOut});
    return settle_tally(tally, is_new, field);
  }
  std::size_t index = 0;
  std::string label;
  std::vector<std::int64_t> inner_keys = keys;
  const auto label_by = [&](reflect::ConstRef part, bool is_state) {
    label = key_of(part, is_state, field);
    inner_keys = keys;
    std::ranges::copy(integers_in(part), std::back_inserter(inner_keys));
  };
  reflect::for_each_part(value, [&](reflect::ConstRef part) {
    if (type.kind == reflect::Kind::kOrdered && index % type.parts.size() == 0) {
      label_by(part, false);
    } else if (type.kind == reflect::Kind::kSequence &&
               (part.type->kind == reflect::Kind::kStruct || part.type->kind == reflect::Kind::kPair)) {
      label_by(part, true);
    } else if (type.kind != reflect::Kind::kOrdered) {
      label = std::to_string(type.kind == reflect::Kind::kVariant ? type.count(value.data) : index);
    }
    const std::string_view name = type.kind == reflect::Kind::kStruct ? type.names[index] : field;
    ++index;
    if (!part.type->is_leaf())
      settle_parts(part, position + '/' + std::to_string(label.size()) + ':' + label, name, inner_keys, after);
  });
}

std::string Step::settle(Control& after) {
  const reflect::ConstRef state = std::as_const(after.state).ref();
  const std::string_view whole = is_of_monitor() ? "Problem" : "State";
  settle_parts(state, std::string(whole), whole, {}, after);
  std::string key = std::string(whole) + key_of(state, true, whole);
  for (const Item cell : after.cells) key += ' ' + std::to_string(cell);
  for (const auto& [last, is_renamed] : after.is_renamed) key += (is_renamed ? '<' : '>') + std::to_string(last);

  if (const auto read = path.before.find(start_.input.origin); read != path.before.end()) path.after = read->second;
  for (const auto& [place, entry] : writes_) (place.first == kSelf ? path.own : path.after)[place.second] = entry;
  path.own = with_entries(path.own, {});
  return key;
}

}  // namespace parley::derive::cpp
