#include "protocols/core/standard_invariants.hpp"

#include "protocols/core/reflect/access.hpp"
#include "support/check.hpp"

namespace parley::invariant_detail {
namespace {

bool is_searched(const reflect::Type& type) {
  using reflect::Kind;
  return type.kind == Kind::kStruct || type.kind == Kind::kVariant || type.kind == Kind::kOptional;
}

void collect_parts(reflect::ConstRef value, const reflect::Type& wanted, Parts& found) {
  if (value.type == &wanted) return found.push_back(value.data);
  if (is_searched(*value.type))
    reflect::for_each_part(value, [&](reflect::ConstRef part) { collect_parts(part, wanted, found); });
}

bool may_hold_part(const reflect::Type& whole, const reflect::Type& wanted) {
  std::vector<const reflect::Type*> reached{&whole};
  for (std::size_t next = 0; next < reached.size(); ++next)
    for (const reflect::Type* part : reached[next]->parts) {
      if (part == &wanted) return true;
      if (is_searched(*part) && std::ranges::count(reached, part) == 0) reached.push_back(part);
    }
  return false;
}

}  // namespace

Parts find_parts(reflect::ConstRef state, const reflect::Type& wanted) {
  Parts found;
  collect_parts(state, wanted, found);
  check(!found.empty() || (is_searched(*state.type) && may_hold_part(*state.type, wanted)),
        "an invariant names members of State, or of a class in its fields, variants or optionals");
  return found;
}

}  // namespace parley::invariant_detail
