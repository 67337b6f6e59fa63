#include "protocols/core/decodable.hpp"

#include "protocols/core/reflect/access.hpp"

namespace parley::decodable_detail {

void fail_enumerator(reflect::ConstRef value) {
  const std::uint64_t raw = reflect::load(value);
  const std::string name(value.type->name);
  const std::string text =
      "a message that is sent cannot be decoded: " +
      (value.type->is_signed ? std::to_string(static_cast<std::int64_t>(raw)) : std::to_string(raw)) +
      " is no known enumerator of " + name + "; if it is valid, list it in enumerators_of(" + name + ")";
  broken_invariant(text, __FILE__, __LINE__);
}

}  // namespace parley::decodable_detail
