#include "modules/hosted/alphabet.hpp"

#include <fmt/format.h>

#include "modules/hosted/config.hpp"
#include "modules/hosted/host.hpp"

namespace parley::hosted {

void list_alphabet(const void* config, const Domain& domain, FunctionRef<void(void*)> take) {
  const std::vector<const reflect::Type*>& types = hosted_schema().types;
  std::tuple<std::vector<std::uint64_t>, std::vector<ProcessId>, std::vector<std::pair<std::uint64_t, std::string>>>
      input;
  auto& [values, signers, known] = input;
  values = domain.values;
  domain.signers.for_each([&ids = signers](ProcessId id) { ids.push_back(id); });
  for (const KnownStatement& one : domain.known)
    known.emplace_back(std::ranges::find(types, one.type, &reflect::Type::statement) - types.begin(),
                       std::string(reinterpret_cast<const char*>(one.bytes.data()) + 1, one.bytes.size() - 1));
  const auto require_known = [&](const reflect::SignedView& view) {
    const KnownStatement used{view.whole.type->statement, bytes_of(view.whole, {std::byte{kCodecVersion}})};
    if (!domain.signers.contains(view.signer) && std::ranges::count(domain.known, used) == 0)
      refuse_program(fmt::format("the alphabet holds a signature of p{} that nobody was sent", view.signer.value));
  };
  for (const Action& action :
       call_host({CallKind::kAlphabet, config_at(config).bytes, 0, reflect::const_ref(input)}).actions) {
    if (action.item.kind != ItemKind::kBroadcast) continue;
    for_each_signed(action.value.view(), require_known);
    take(action.value.data());
  }
}

}  // namespace parley::hosted
