#include "net/world/invariant_watch.hpp"

#include <algorithm>

namespace parley::world {
namespace {

bool invariant_holds(const Invariant& invariant, const Inspection& at) {
  const void* state = at.states[at.self.value];
  // A crash may violate an invariant over all processes, as long as one is up.
  const auto is_up = [](const void* other) { return other != nullptr; };
  if (state == nullptr && (invariant.scope != InvariantScope::kAll || std::ranges::none_of(at.states, is_up)))
    return true;
  switch (invariant.scope) {
    case InvariantScope::kProcess:
      return invariant.holds({at.config, state, at.durable, at.self});
    case InvariantScope::kStep:
      return at.before == nullptr || invariant.holds({at.config, state, at.before});
    case InvariantScope::kAll:
      return invariant.holds({.config = at.config, .states = at.states});
    case InvariantScope::kSignature:  // judged on what is sent
      return true;
    case InvariantScope::kPair:
      break;
  }
  for (std::size_t id = 0; id < at.states.size(); ++id) {
    const void* peer = at.states[id];
    if (peer == nullptr || id == at.self.value) continue;
    if (!invariant.holds({at.config, state, peer}) || !invariant.holds({at.config, peer, state})) return false;
  }
  return true;
}

}  // namespace

PropertySet failing_invariants(std::span<const Invariant> invariants, std::size_t first, PropertySet wanted,
                               const Inspection& inspection) {
  PropertySet failing;
  for (std::size_t index = 0; index < invariants.size(); ++index)
    if (wanted.contains(first + index) && !invariant_holds(invariants[index], inspection))
      failing.insert(first + index);
  return failing;
}

}  // namespace parley::world
