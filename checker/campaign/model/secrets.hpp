// What correct processes have drawn, and no Byzantine process has been sent: keys, nonces and preimages. A digest that
// depends on one is beyond the adversary.
#pragma once

#include <memory>
#include <vector>

#include "protocols/core/reflect/access.hpp"

namespace parley::faults::campaign {

// A value with cheap copies.
class Secrets {
 public:
  bool empty() const { return atoms_ == nullptr; }

  // Keeps the long numbers and strings in the state of a process that has just made a large draw.
  void add(reflect::ConstRef state);
  void reveal(reflect::ConstRef message);
  // Changes each secret in `state`. Returns whether there was any.
  bool garble(reflect::Ref state) const;

 private:
  std::shared_ptr<const std::vector<Bytes>> atoms_;  // encoded
};

}  // namespace parley::faults::campaign
