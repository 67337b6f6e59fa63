#include "checker/derive/cpp/words.hpp"

#include <algorithm>

#include "protocols/core/reflect/access.hpp"

namespace parley::derive::cpp {

Linear plus(Linear one, const Linear& other, std::int64_t factor) {
  for (const auto& [variable, coefficient] : other.terms) one.terms[variable] += factor * coefficient;
  std::erase_if(one.terms, [](const auto& term) { return term.second == 0; });
  one.constant += factor * other.constant;
  one.growth += factor * other.growth;
  return one;
}

std::optional<Item> Numbering::find(const std::string& key) const {
  const auto known = numbers_.find(key);
  return known == numbers_.end() ? std::nullopt : std::optional(known->second);
}

Item Numbering::number_of(const std::string& key, const reflect::Value& value) {
  const auto [entry, is_new] = numbers_.emplace(key, static_cast<Item>(values_.size()));
  if (is_new) values_.push_back(value);
  return entry->second;
}

std::vector<std::int64_t> integers_in(reflect::ConstRef value) {
  std::vector<std::int64_t> found;
  if (value.type->is_number()) found.push_back(static_cast<std::int64_t>(reflect::load(value)));
  if (value.type->kind == reflect::Kind::kErased) return found;
  reflect::for_each_part(
      value, [&](reflect::ConstRef part) { std::ranges::copy(integers_in(part), std::back_inserter(found)); });
  return found;
}

Words::Words() {
  for (const char* name : {"n", "t"}) vocabulary.variables.push_back({VariableInfo::Kind::kParameter, name});
  for (const char* entry : {"absent", "in", "out"}) table_entries.number_of(entry, {});
  cell_of("none");
  entries[cell_of("correct")] = {kIn};
}

Operand Words::operand_of(const Linear& linear) {
  if (linear.terms.empty()) return {static_cast<std::uint64_t>(linear.constant + linear.growth)};
  const auto [entry, is_new] = handles_.emplace(linear, static_cast<std::uint32_t>(kFirstLinear + linears_.size()));
  if (is_new) linears_.push_back(linear);
  return {0, entry->second};
}

bool Words::has_counters(const Linear& linear) const {
  return std::ranges::any_of(linear.terms, [&](const auto& term) {
    return vocabulary.variables[term.first].kind != VariableInfo::Kind::kParameter;
  });
}

Variable Words::counter_of(const std::vector<CellTest>& tests) {
  const auto [entry, is_new] = counters_.emplace(tests, static_cast<Variable>(vocabulary.variables.size()));
  if (is_new) vocabulary.variables.push_back({VariableInfo::Kind::kCounter, "", {tests}});
  return entry->second;
}

Variable Words::quotient_of(const Linear& dividend, std::int64_t divisor) {
  const auto next = static_cast<Variable>(vocabulary.variables.size());
  const auto [entry, is_new] = quotients_.emplace(std::pair{dividend, divisor}, next);
  if (!is_new) return entry->second;
  vocabulary.variables.push_back({VariableInfo::Kind::kParameter, "quotient" + std::to_string(quotients_.size() - 1)});
  const Linear rest = plus(dividend, {{{next, 1}}}, -divisor);
  for (const Linear& fact : {rest, plus({{}, divisor - 1}, rest, -1)})
    vocabulary.facts.insert(at_least_zero(fact.terms, fact.constant + fact.growth));
  return next;
}

Item Words::cell_of(const std::string& name) {
  return cells_.emplace(name, static_cast<Item>(cells_.size())).first->second;
}

bool Words::has_last(const std::vector<std::int64_t>& some) const {
  return std::ranges::any_of(twins, [&](const Twins& pair) { return std::ranges::count(some, pair.last) > 0; });
}

std::vector<std::int64_t> Words::integers_of(Variable counter) const {
  std::vector<std::int64_t> found;
  for (const CellTest& test : vocabulary.variables[counter].pattern.front()) {
    if (const auto key = keys.find(test.cell); key != keys.end())
      std::ranges::copy(key->second, std::back_inserter(found));
    if (test.value > kOut) std::ranges::copy(integers_in(table_entries[test.value].ref()), std::back_inserter(found));
  }
  return found;
}

void Words::learn_name(Who name) {
  vocabulary.is_stale |= names.insert(name).second;
}

void Words::learn_integer(std::int64_t integer) {
  vocabulary.is_stale |= integers.insert(integer).second;
}

void Words::learn_entry(Item cell, Item entry) {
  if (entry != kAbsent) vocabulary.is_stale |= entries[cell].insert(entry).second;
  vocabulary.is_stale |= !std::exchange(is_written_.try_emplace(cell, true).first->second, true);
}

}  // namespace parley::derive::cpp
