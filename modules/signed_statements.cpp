#include "modules/signed_statements.hpp"

#include <fmt/format.h>

#include "net/tcp/signed_types.hpp"
#include "support/error.hpp"

namespace parley::modules {

void check_signed_statements(const ProtocolTable& table) {
  for (const Invariant& invariant : table.invariants) {
    if (invariant.hash_statement == nullptr) continue;
    bool is_signed = false;
    const auto look = [&](const reflect::SignedView& view) { is_signed |= invariant.hash_statement(view).has_value(); };
    for (const reflect::Type* type : tcp::signed_types_within({table.values[value_slot::kMessage].type, nullptr}))
      type->with_temporary([&](const void* example) { reflect::for_each_signed({type, example}, look); });
    if (!is_signed)
      throw InputError(table.facts.name, fmt::format("invariant {}", invariant.property.name),
                       "signs_once<T> needs a Message that can hold a Signed<T>");
  }
}

}  // namespace parley::modules
