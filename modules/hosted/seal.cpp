#include "modules/hosted/seal.hpp"

#include "modules/hosted/config.hpp"
#include "modules/hosted/host.hpp"

namespace parley::hosted {

// The reply's last broadcast is the sealed message.
void seal_hosted(const void* config, void* message, EffectSink& sink) {
  const reflect::Ref target{hosted_schema().slots[value_slot::kMessage], message};
  const Outcome& outcome =
      call_host({CallKind::kSeal, config_at(config).bytes, sink.self.value, to_const(target), {}, &sink});
  outcome.signers.for_each([&](ProcessId signer) {
    if (signer != sink.self) refuse_program("seal_altered makes up a signature of another process");
  });
  for (const Action& action : outcome.actions)
    if (action.item.kind == ItemKind::kBroadcast) assign_value(target, action.value.data());
}

}  // namespace parley::hosted
