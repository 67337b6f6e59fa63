// What correct processes have drawn or derived, and no Byzantine process has been sent: keys, nonces and preimages. A
// digest that depends on one is beyond the adversary.
#pragma once

#include <cstdint>
#include <memory>

#include "protocols/core/reflect/access.hpp"

namespace parley::faults::campaign {

// A value with cheap copies. It knows each long number or string as hidden, as public, or not at all.
class Secrets {
 public:
  bool empty() const { return hidden_ == 0; }
  // Whether some process has read its own secret (own_secret.hpp).
  bool has_keys() const { return has_keys_; }

  // Hides what is new in the state of a process that has just made a large draw.
  void add(reflect::ConstRef state);
  // After any step of a correct process. What is new in its state may follow from its secret, or from a key.
  void add_derived(reflect::ConstRef state, bool has_read_secret);
  // A Byzantine process has this value.
  void reveal(reflect::ConstRef value);
  // Changes each secret in `state`. Returns whether there was any.
  bool garble(reflect::Ref state) const;

  std::uint64_t compared_at = 0;  // the step at which the states of Byzantine processes were last revealed

 private:
  struct Atom;
  struct Layer;

  void put(Layer changes);

  std::shared_ptr<const Layer> top_;
  std::size_t hidden_ = 0;
  bool has_keys_ = false;
};

}  // namespace parley::faults::campaign
