#include "checker/derive/cpp/spare_tables.hpp"

#include <algorithm>
#include <ranges>

#include "protocols/core/reflect/access.hpp"

namespace parley::derive::cpp {

void SpareTables::note(reflect::ConstRef value, std::size_t listed) {
  const reflect::Kind kind = value.type->kind;
  if (kind == reflect::Kind::kErased) return;
  std::size_t places = 0;
  reflect::for_each_part(value, [&](reflect::ConstRef part) {
    path_.push_back(places++);
    note(part, listed);
    path_.pop_back();
  });
  // A list with a place for each may just have grown.
  if ((kind != reflect::Kind::kArray || places < listed) && (kind != reflect::Kind::kSequence || places <= listed))
    return;
  Table& table = tables_[path_];
  Integers held;
  reflect::for_each_part(value, [&](reflect::ConstRef part) {
    for (const std::int64_t integer : Integers(std::from_range, integers_in(part)))
      if (!held.insert(integer).second) table.repeated.insert(integer);
  });
  table.ever_held.insert_range(held);
  table.most_held = std::max(table.most_held, held.size());
}

bool SpareTables::empty() const {
  return std::ranges::none_of(tables_ | std::views::values, [](const Table& table) { return table.most_held > 1; });
}

bool SpareTables::has_set_of(std::int64_t integer) const {
  return std::ranges::any_of(tables_ | std::views::values, [&](const Table& table) {
    // Two may be a free place and the only one that is ever used.
    const bool holds_all = table.most_held > 2 && table.most_held == table.ever_held.size();
    return holds_all && table.ever_held.contains(integer) && !table.repeated.contains(integer);
  });
}

}  // namespace parley::derive::cpp
