#include "checker/derive/instance_records.hpp"

#include <algorithm>
#include <span>

#include "support/check.hpp"

namespace parley::derive {

Who InstanceRecords::name_of(std::uint32_t process) const {
  return std::ranges::contains(words_.names, static_cast<Who>(process)) ? static_cast<Who>(process) : kAnonymous;
}

bool InstanceRecords::allows(const Path& path, std::uint32_t origin) const {
  for (const auto& [who, entries] : path.before) {
    if (who < kAnonymous) continue;  // a path that is not followed may have read some process or other
    if (!has_entries(records_.at(who == kAnonymous ? origin : static_cast<std::uint32_t>(who)), entries)) return false;
  }
  const auto value = [this](Variable variable) { return value_of(variable); };
  return std::ranges::all_of(path.condition, [&](const Constraint& one) { return holds_for(one, value); });
}

void InstanceRecords::take(const Path& path, std::uint32_t self, std::uint32_t origin) {
  if (!path.after.empty()) of(origin) = with_entries(std::move(of(origin)), path.after);
  of(self) = path.own;
}

std::int64_t InstanceRecords::value_of(Variable variable) const {
  if (variable == kN) return std::ssize(records_);
  if (variable == kT) return static_cast<std::int64_t>(t_);
  const VariableInfo& info = words_.variables.at(variable);
  if (info.kind == VariableInfo::Kind::kParameter) return quotient(variable);
  return std::ranges::count_if(records_, [&](const Record& record) { return matches(record, info.pattern); });
}

// It is the greatest number that its upper bound allows. What it divides has only earlier variables.
std::int64_t InstanceRecords::quotient(Variable variable) const {
  const auto bound = std::ranges::find_if(words_.facts, [&](const Constraint& fact) {
    return !fact.terms.empty() && fact.terms.back().first == variable && fact.terms.back().second < 0;
  });
  check(bound != words_.facts.end(), "a quotient has an upper bound");
  std::int64_t dividend = bound->constant;
  for (const auto& [other, factor] : std::span(bound->terms).first(bound->terms.size() - 1))
    dividend += factor * value_of(other);
  return dividend / -bound->terms.back().second;
}

}  // namespace parley::derive
