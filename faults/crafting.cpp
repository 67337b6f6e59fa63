#include "faults/crafting.hpp"

#include "faults/strategies/craft.hpp"
#include "faults/value_editor.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::faults {
namespace {

constexpr std::uint64_t kCraftSeeds = std::uint64_t{1} << 32;

template <class Void>
reflect::BasicRef<Void> unerased(reflect::BasicRef<Void> value) {
  return value.type->kind == reflect::Kind::kErased ? reflect::as<reflect::Value>(value).ref() : value;
}

void apply_edits(const Craft& craft, Rng& rng, ValueEditor& editor, reflect::Ref message) {
  for (std::uint32_t made = 0; made < craft.changes && (made == 0 || rng.below(3) == 0); ++made) editor.edit(message);
}

ProcessSet some_of(const ProcessSet& all, Rng& rng) {
  ProcessSet some;
  all.for_each([&](ProcessId id) {
    if (rng.below(2) == 0) some.insert(id);
  });
  return some.empty() ? all : some;
}

std::size_t draw_kind(const Craft& craft, const ProtocolFacts& facts, Rng& rng) {
  InlineVector<std::size_t, 16> kinds;
  for (std::size_t kind = 0; kind < facts.message_kinds.size(); ++kind)
    if (selects_kind(craft.messages, facts.message_kinds[kind])) kinds.push_back(kind);
  return kinds[rng.below(kinds.size())];
}

}  // namespace

ProcessSet edit_message(const Craft& craft, const Scene& scene, KnownMessages known, reflect::Ref message,
                        ProcessSet& truthful) {
  for (reflect::ConstRef& one : known) one = unerased(one);
  Rng rng(craft.habit != 0 ? craft.habit : scene.choices.choose(kCraftSeeds));
  const bool tells_all = rng.below(2) == 0;
  const bool tells_both = rng.below(4) == 0;
  Rng audience(rng.next());
  ValueEditor editor(scene, {known.data(), known.size()}, rng);
  apply_edits(craft, rng, editor, unerased(message));
  ProcessSet deceived = tells_all ? truthful : some_of(truthful, audience);
  if (!tells_both) deceived.for_each([&](ProcessId id) { truthful.erase(id); });
  return deceived;
}

ProcessSet invent_message(const Craft& craft, const Scene& scene, KnownMessages known, reflect::Ref message) {
  for (reflect::ConstRef& one : known) one = unerased(one);
  Rng rng(scene.choices.choose(kCraftSeeds));
  ValueEditor editor(scene, {known.data(), known.size()}, rng);
  reflect::Ref content = unerased(message);
  if (content.type->kind == reflect::Kind::kVariant) {
    content.type->reset(content.data, draw_kind(craft, *scene.facts, rng));
    content = reflect::active_alternative(content);
  }
  editor.fill(content);
  if (rng.below(4) != 0) apply_edits(craft, rng, editor, content);
  ProcessSet others = ProcessSet::first(rng.below(3) == 0 ? scene.processes : scene.n);
  others.erase(scene.self);
  return rng.below(2) == 0 ? others : some_of(others, rng);
}

bool quotes(reflect::ConstRef message, ProcessId signer) {
  bool found = false;
  reflect::for_each_signed(message, [&](const reflect::SignedView& value) { found |= value.signer == signer; });
  return found;
}

}  // namespace parley::faults
