// A signature of one type must not pass for one of another.
#include "protocols/core/signing.hpp"

#include <gtest/gtest.h>

namespace parley {
namespace {

template <auto kPhase>
struct Phase {
  struct Yes {};
  struct No {};
};
struct Offer {};
struct Seller {
  struct Offer {};
};
namespace buyer {
struct Offer {};
}  // namespace buyer
struct Unique {};

template <class... T>
void expect_distinct_domains() {
  const SignedTypes all{&reflect::Description<Signed<T>>::kType...};
  const std::vector<Bytes> made{signed_bytes("p", T{}, {0}, &all)...};
  std::size_t checked = 0;
  const auto check_type = [&](const reflect::SignedView& value) {
    for (std::size_t index = 0; index < made.size(); ++index) {
      EXPECT_EQ(reflect::covered_bytes("p", value, &all) == made[index], index == checked)
          << index << " as " << checked;
      EXPECT_NE(reflect::formerly_covered_bytes("p", value, &all), made[index]) << index << " as " << checked;
    }
    ++checked;
  };
  (reflect::for_each_signed(reflect::const_ref(Signed<T>{}), check_type), ...);
  EXPECT_EQ(checked, made.size());
}

TEST(SignatureDomains, DifferForTemplatesNamespacesAndNestedTypes) {
  expect_distinct_domains<Phase<1>, Phase<2>, Phase<1U>, Phase<1>::Yes, Phase<1>::No, Phase<2>::Yes, Offer,
                          Seller::Offer, buyer::Offer, Unique, std::vector<int>, std::vector<Offer>>();
}

// So nodes of earlier releases accept it during an upgrade.
TEST(SignatureDomains, ATypeWithoutANamesakeKeepsItsName) {
  const SignedTypes all{&reflect::Description<Signed<Unique>>::kType, &reflect::Description<Signed<Offer>>::kType};
  EXPECT_EQ(signed_bytes("p", Unique{}, {0}, &all), reflect::signature_prefix("p", "Unique", {0}));
}

}  // namespace
}  // namespace parley
