#include "modules/hosted/history.hpp"

#include <fmt/format.h>
#include <unordered_set>

#include "protocols/core/print.hpp"

namespace parley::hosted {
namespace {

Identity identity_of(reflect::ConstRef value) {
  return hash128(std::pair(std::string(value.type->statement), encoding_of(value)));
}

const KnownSignature* find_signature(const Identity& value, const History* history) {
  for (; history != nullptr; history = history->before.get())
    for (const KnownSignature& known : history->signatures)
      if (known.value == value) return &known;
  return nullptr;
}

}  // namespace

// Without recursion, since a history may have a million steps.
History::~History() {
  while (before.use_count() == 1) before = std::shared_ptr(before->before);
}

std::vector<const KeptStep*> steps_of(const History* history, const History* known) {
  std::vector<const KeptStep*> steps;
  for (; history != known; history = history->before.get()) steps.push_back(history->step.get());
  std::ranges::reverse(steps);
  return steps;
}

std::vector<std::uint8_t>& fingerprint_in(reflect::Ref state) {
  return reflect::as<std::vector<std::uint8_t>>(reflect::Fields(state)[state.type->parts.size() - 1]);
}

void set_fingerprint(reflect::Ref state, const Identity& fingerprint) {
  std::vector<std::uint8_t>& bytes = fingerprint_in(state);
  bytes.resize(sizeof fingerprint);
  for (std::size_t at = 0; at < bytes.size(); ++at)
    bytes[at] = static_cast<std::uint8_t>((at < 8 ? fingerprint.low : fingerprint.high) >> at % 8 * 8);
}

Box without_signatures(reflect::ConstRef value) {
  Box copy(*value.type, value.data);
  strip_signatures(copy.ref());
  return copy;
}

std::vector<KnownSignature> signatures_in(reflect::ConstRef value) {
  std::vector<KnownSignature> all;
  for_each_signed(value, [&](const reflect::SignedView& one) {
    all.push_back({identity_of(one.signature.empty() ? one.whole : without_signatures(one.whole).view()),
                   {one.signature.begin(), one.signature.end()}});
  });
  return all;
}

std::vector<KnownSignature> signatures_known_to(const History* history) {
  std::vector<KnownSignature> all;
  std::unordered_set<Identity, HashOfIdentity> seen;
  for (; history != nullptr; history = history->before.get())
    for (const KnownSignature& known : history->signatures)
      if (seen.insert(known.value).second) all.push_back(known);
  return all;
}

void require_received(reflect::ConstRef value, History& history, ProcessId self) {
  for_each_signed(value, [&](const reflect::SignedView& one) {
    if (one.signer == self) return;
    const KnownSignature* known = find_signature(identity_of(one.whole), &history);
    if (known == nullptr)
      throw Refusal(fmt::format("p{} uses a signature of p{} that it has not received or saved: {:.400}", self.value,
                                one.signer.value, reflect::text_of(one.whole)));
    history.signatures.push_back(*known);  // a certificate that is sent in every round is then soon found
  });
}

void attach_signatures(reflect::Ref value, const History& history, const Schema& schema, const EffectSink& sink) {
  const bool is_signed = value.type->kind == reflect::Kind::kSigned;
  const Identity identity = is_signed ? identity_of(to_const(value)) : Identity{};
  for_each_part(value, [&](reflect::Ref part) { attach_signatures(part, history, schema, sink); });
  if (!is_signed) return;
  const reflect::Fields parts(value);
  if (reflect::as<ProcessId>(parts[1]) == sink.self) return sign_value(value, schema, sink);
  reflect::as<std::vector<std::uint8_t>>(parts[2]) = find_signature(identity, &history)->bytes;
}

}  // namespace parley::hosted
