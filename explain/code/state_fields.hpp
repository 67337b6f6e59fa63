// The fields of a state, by the paths under which explanations show them.
#pragma once

#include <string>

#include "protocols/core/reflect/access.hpp"

namespace parley::explain {

// Each field, and then those inside it. Lists, sets and signed values count as a whole.
inline void for_each_field(reflect::Ref value, const std::string& path,
                           FunctionRef<void(const std::string&, reflect::Ref)> visit) {
  using reflect::Kind;
  if (value.type->kind == Kind::kVariant || value.type->kind == Kind::kOptional)
    return reflect::for_each_part(value, [&](reflect::Ref inner) { for_each_field(inner, path, visit); });
  const auto enter = [&](const std::string& name, reflect::Ref inner) {
    visit(path + name, inner);
    for_each_field(inner, path + name, visit);
  };
  if (value.type->kind == Kind::kStruct) {
    const reflect::Fields fields(value);
    for (std::size_t at = 0; at < fields.size(); ++at)
      enter((path.empty() ? "" : ".") + std::string(value.type->names[at]), fields[at]);
  } else if (value.type->kind == Kind::kPerProcess) {
    const reflect::Elements elements(value);
    for (std::size_t at = 0; at < elements.size(); ++at) enter("[" + std::to_string(at) + "]", elements[at]);
  } else if (value.type->kind == Kind::kOrdered && value.type->parts.size() == 2) {
    value.type->rewrite_entries(value.data, [&](void* key, void* mapped) {
      enter("[" + reflect::text_of({value.type->parts[0], key}) + "]", {value.type->parts[1], mapped});
    });
  }
}

}  // namespace parley::explain
