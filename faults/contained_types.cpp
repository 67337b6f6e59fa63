#include "faults/contained_types.hpp"

#include <algorithm>

namespace parley::faults {
namespace {

void add_contained_types(const reflect::Type& type, std::set<const reflect::Type*>& seen) {
  if (!seen.insert(&type).second) return;
  for (const reflect::Type* part : type.parts) add_contained_types(*part, seen);
}

}  // namespace

std::set<const reflect::Type*> contained_types(const reflect::Type& type) {
  std::set<const reflect::Type*> seen;
  add_contained_types(type, seen);
  return seen;
}

// An erased part may be of any type.
bool may_hold_signatures(const reflect::Type& type) {
  return std::ranges::any_of(contained_types(type), [](const reflect::Type* part) {
    return part->kind == reflect::Kind::kSigned || part->kind == reflect::Kind::kErased;
  });
}

}  // namespace parley::faults
