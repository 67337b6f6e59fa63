// Checks that a call holds no signature of another process that it was not given.
#pragma once

#include "protocols/core/hash.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::hosted {

class UnseenSignatures {
 public:
  // Those of `own` are left out.
  void add(reflect::ConstRef value, std::optional<ProcessId> own);
  // Stops as soon as none is left. It begins with the last elements, since most were received lately.
  void remove(reflect::ConstRef value);
  const std::vector<std::pair<Hash128, ProcessId>>& all() const { return all_; }

 private:
  std::vector<std::pair<Hash128, ProcessId>> all_;
};

}  // namespace parley::hosted
