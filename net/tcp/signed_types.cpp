#include "net/tcp/signed_types.hpp"

#include <algorithm>
#include <set>

#include "faults/contained_types.hpp"
#include "protocols/core/coin.hpp"
#include "protocols/core/reflect/access.hpp"
#include "protocols/core/vrf.hpp"

namespace parley::tcp {
namespace {

const reflect::Type& unerased_type(reflect::ConstRef example) {
  return example.type->kind == reflect::Kind::kErased ? *reflect::as<reflect::Value>(example).ref().type
                                                      : *example.type;
}

bool is_signature_list(const reflect::Type* type) {
  return type->kind == reflect::Kind::kSequence && type->parts[0]->kind == reflect::Kind::kSigned;
}

}  // namespace

std::set<const reflect::Type*> types_within(reflect::ConstRef example) {
  return faults::contained_types(unerased_type(example));
}

std::vector<const reflect::Type*> signed_types_within(reflect::ConstRef example) {
  std::vector<const reflect::Type*> found;
  for (const reflect::Type* type : types_within(example))
    if (type->kind == reflect::Kind::kSigned) found.push_back(type);
  return found;
}

bool may_hold_signatures(reflect::ConstRef example) {
  return faults::may_hold_signatures(unerased_type(example));
}

bool may_hold_certificates(reflect::ConstRef example) {
  return std::ranges::any_of(types_within(example), [](const reflect::Type* type) {
    return type->name == names::type_name<CoinShares>() && type->parts.size() == 1 && is_signature_list(type->parts[0]);
  });
}

bool may_hold_threshold_signatures(reflect::ConstRef example) {
  return std::ranges::any_of(types_within(example),
                             [](const reflect::Type* type) { return type->name == "ThresholdSignature"; });
}

bool may_hold_signature_lists(reflect::ConstRef example) {
  return std::ranges::any_of(types_within(example), is_signature_list);
}

bool may_hold_coin_shares(reflect::ConstRef example) {
  return std::ranges::any_of(types_within(example), [](const reflect::Type* type) {
    return type->kind == reflect::Kind::kSigned && type->parts[0]->name == names::type_name<CommonCoinName>();
  });
}

bool may_hold_vrf_proofs(reflect::ConstRef example) {
  return std::ranges::any_of(signed_types_within(example),
                             [](const reflect::Type* type) { return type->parts[0]->name == vrf_detail::kDomain; });
}

}  // namespace parley::tcp
