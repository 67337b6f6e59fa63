#include "faults/crafting.hpp"

#include "faults/site_editor.hpp"
#include "faults/strategies/craft.hpp"
#include "faults/value_parts.hpp"
#include "protocols/core/reflect/access.hpp"

namespace parley::faults {
namespace {

constexpr std::uint64_t kCraftSeeds = std::uint64_t{1} << 32;

reflect::Ref content_of(reflect::Ref message) {
  return message.type->kind == reflect::Kind::kErased ? reflect::as<reflect::Value>(message).ref() : message;
}

template <class Editor>
void apply_edits(const Craft& craft, Rng& rng, Editor&& editor, reflect::Ref message) {
  for (std::uint32_t made = 0; made < craft.changes && (made == 0 || rng.below(3) == 0); ++made) editor.edit(message);
}

ProcessSet some_of(const ProcessSet& all, Rng& rng) {
  ProcessSet some;
  all.for_each([&](ProcessId id) {
    if (rng.below(2) == 0) some.insert(id);
  });
  return some.empty() ? all : some;
}

std::size_t draw_kind(const Craft& craft, const ProtocolFacts& facts, const reflect::Type& message, Rng& rng) {
  if (craft.messages.empty()) return rng.below(drawn_alternatives(message));
  InlineVector<std::size_t, 16> kinds;
  for (std::size_t kind = 0; kind < facts.message_kinds.size(); ++kind)
    if (selects_kind(craft.messages, facts.message_kinds[kind])) kinds.push_back(kind);
  return kinds[rng.below(kinds.size())];
}

// Statements that are quoted, in a list or inside another statement, stay as they are.
void adopt(ValueEditor& editor, ProcessId author, ProcessId self, reflect::Ref value, bool is_in_statement) {
  const reflect::Kind kind = value.type->kind;
  if (kind == reflect::Kind::kProcess) {
    if (reflect::as<ProcessId>(value) == author) reflect::as<ProcessId>(value) = self;
  } else if (kind == reflect::Kind::kStruct || kind == reflect::Kind::kVariant) {
    reflect::for_each_part(value, [&](reflect::Ref part) { adopt(editor, author, self, part, is_in_statement); });
  } else if (kind == reflect::Kind::kSigned && !is_in_statement) {
    const reflect::Fields parts(value);
    if (reflect::as<ProcessId>(parts[1]) != author) return;
    adopt(editor, author, self, parts[0], true);
    editor.sign(value, self);
  }
}

}  // namespace

reflect::ConstRef unerased(reflect::ConstRef message) {
  return message.type->kind == reflect::Kind::kErased ? reflect::as<reflect::Value>(message).ref() : message;
}

std::uint32_t count_chances(std::uint32_t variants, std::size_t kind, std::vector<std::uint32_t>& counts) {
  counts.resize(std::max(counts.size(), kind + 1));
  counts[kind] = std::min(counts[kind] + 1, std::max(variants, 1U));
  return std::max(variants / counts[kind], 1U);
}

// With variants, one choice decides both, so that shrinking one lie away leaves the choices of the others in place.
std::optional<std::uint64_t> draw_lie(const Craft& craft, Chance chance, std::uint32_t habit, Choices& choices) {
  if (craft.variants == 0 || habit != 0) {
    if (!chance.happens(choices)) return std::nullopt;
    return habit != 0 ? habit : choices.choose(kCraftSeeds);
  }
  const std::uint64_t seed = chance.permille == 0 ? 0 : choices.choose(kCraftSeeds);
  return seed != 0 && seed % 1000 < chance.permille ? std::optional(seed) : std::nullopt;
}

ProcessSet edit_message(const Craft& craft, const Scene& scene, const KnownMessages& known, std::uint64_t seed,
                        reflect::Ref message, ProcessSet& truthful) {
  Rng rng(seed);
  const bool tells_all = rng.below(2) == 0;
  const bool tells_both = rng.below(craft.variants == 0 ? 4 : 2) == 0;
  Rng audience(rng.next());
  const std::span donors(known.all.data(), known.all.size());
  if (craft.variants == 0) {
    apply_edits(craft, rng, ValueEditor(scene, donors, rng), content_of(message));
  } else {
    apply_edits(craft, rng, SiteEditor(scene, donors, rng), content_of(message));
  }
  ProcessSet deceived = tells_all ? truthful : some_of(truthful, audience);
  if (!tells_both) deceived.for_each([&](ProcessId id) { truthful.erase(id); });
  return deceived;
}

ProcessSet invent_message(const Craft& craft, const Scene& scene, const KnownMessages& known, std::uint64_t seed,
                          reflect::Ref message) {
  Rng rng(seed);
  reflect::Ref content = content_of(message);
  if (content.type->kind == reflect::Kind::kVariant) {
    content.type->reset(content.data, draw_kind(craft, *scene.facts, *content.type, rng));
    content = reflect::active_alternative(content);
  }
  const std::span donors(known.all.data(), known.all.size());
  if (craft.variants == 0) {
    ValueEditor editor(scene, donors, rng);
    editor.fill(content);
    if (rng.below(4) != 0) apply_edits(craft, rng, editor, content);
  } else {
    SiteEditor(scene, donors, rng).invent(content, known.latest);
  }
  ProcessSet others = ProcessSet::first(rng.below(3) == 0 ? scene.processes : scene.n);
  others.erase(scene.self);
  return rng.below(2) == 0 ? others : some_of(others, rng);
}

void adopt_message(const Scene& scene, ProcessId author, reflect::Ref message) {
  Rng unused(0);
  ValueEditor editor(scene, {}, unused);
  adopt(editor, author, scene.self, content_of(message), false);
}

bool quotes(reflect::ConstRef message, ProcessId signer) {
  bool found = false;
  reflect::for_each_signed(message, [&](const reflect::SignedView& value) { found |= value.signer == signer; });
  return found;
}

}  // namespace parley::faults
