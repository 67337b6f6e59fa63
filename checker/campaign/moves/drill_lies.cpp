#include "checker/campaign/moves/drill_lies.hpp"

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "faults/value_editor.hpp"
#include "faults/value_parts.hpp"

namespace parley::faults::campaign {
namespace {

// Lists of signed statements, but not those within a statement that the liars cannot sign again.
void collect_certificates(const ValueEditor& editor, reflect::Ref value, std::vector<reflect::Ref>& found) {
  if (value.type->kind == reflect::Kind::kSigned && !editor.is_ours(value)) return;
  if (value.type->kind == reflect::Kind::kSequence && value.type->parts[0]->kind == reflect::Kind::kSigned) {
    if (count_of(value) > 0) found.push_back(value);
    return;
  }
  for_each_named(value, {}, [&](reflect::Ref part, std::string_view) { collect_certificates(editor, part, found); });
}

// Each as a replacement that is still to get its `after`.
void collect_claims(reflect::ConstRef value, std::string_view field, std::vector<Replacement>& claims) {
  if (is_atom(*value.type)) claims.push_back({value.type, field, reflect::bytes_of(value), {}});
  for_each_named(value, field,
                 [&](reflect::ConstRef part, std::string_view name) { collect_claims(part, name, claims); });
}

// Puts another certificate that the liars have heard, or an empty one, in the place of one in `truth`. What the message
// repeats of the first, such as its value, mostly follows the second. Null if there is none to replace.
Forger::Draft with_stale_evidence(Execution& run, const Scene& scene, const Erased::Message& truth) {
  std::vector<reflect::ConstRef> known;
  known.reserve(run.world.heard.size());
  for (const Packet& packet : run.world.heard) known.push_back(packet.payload->message.ref());
  ValueEditor editor(scene, known, run.rng);
  Forger::Draft lie = std::make_shared<Erased::Message>(truth);
  std::vector<reflect::Ref> certificates;
  collect_certificates(editor, lie->ref(), certificates);
  if (certificates.empty()) return nullptr;
  const reflect::Ref certificate = certificates[run.rng.below(certificates.size())];
  Replacement whole{certificate.type, {}, encoding(certificate), {}};
  std::map<Bytes, reflect::ConstRef> others;
  for (const reflect::ConstRef other : editor.known_values(certificate.type))
    if (other.type->count(other.data) > 0) others.emplace(reflect::bytes_of(other), other);
  others.erase(whole.before);
  if (!others.empty()) {
    const auto other = std::next(others.begin(), below32(run.rng, others.size()));
    whole.after = other->first;
    std::vector<Replacement> claims;
    std::vector<Replacement> stale;
    collect_claims(reflect::to_const(reflect::Elements(certificate)[0]), {}, claims);
    collect_claims(reflect::Elements(other->second)[0], {}, stale);
    for (std::size_t at = 0; at < std::min(claims.size(), stale.size()); ++at) {
      Replacement& claim = claims[at];
      if (claim.type != stale[at].type || claim.before == stale[at].before || run.rng.below(4) == 0) continue;
      claim.after = stale[at].before;
      claim.except = certificate;
      if (editor.replace_everywhere(lie->ref(), {}, claim) || coin(run.rng)) continue;
      claim.field = {};  // under another name, as a block's parent is its certificate's block
      editor.replace_everywhere(lie->ref(), {}, claim);
    }
  }
  if (others.empty() || run.rng.below(3) == 0) {
    certificate.type->reset(certificate.data, 0);
    whole.after = encoding(certificate);
    reflect::assign_bytes(certificate, whole.before);
  }
  editor.replace_everywhere(lie->ref(), {}, whole);
  return lie;
}

}  // namespace

// The most frequent kind makes room, so that old certificates stay.
void overhear(Execution& run) {
  std::vector<Packet>& heard = run.world.heard;
  const ProcessSet& liars = run.config().liars;
  const auto frequency = [&](const Packet& one) { return std::ranges::count(heard, one.kind, &Packet::kind); };
  for (const Packet& packet : run.world.in_flight) {
    if (!liars.contains({packet.to}) && !liars.contains({packet.from})) continue;
    if (std::ranges::count(heard, packet.payload, &Packet::payload) > 0) continue;
    if (heard.size() >= run.odds.setup.most_heard && !heard.empty())
      heard.erase(std::ranges::max_element(heard, {}, frequency));
    heard.push_back(packet);
  }
}

Forger::Draft other_proposal(Execution& run, const Packet& truth) {
  constexpr int kMostAttempts = 4;  // a drill without its lie is wasted, and costs more than these dry runs
  Forger::Draft lie;
  for (int attempt = 0; attempt < kMostAttempts && lie == nullptr && !run.has_ended(); ++attempt) {
    Story story;
    lie = Forger(run, {truth.from}, {truth.to}).substitute(truth, story);
  }
  return run.has_ended() ? nullptr : lie;
}

Forger::Draft overturning_proposal(Execution& run, const Packet& truth, const ProcessSet& listeners) {
  constexpr int kStaleAttempts = 8;
  const auto wins = [&](const Forger::Draft& lie) {
    std::uint32_t answers = 0;
    listeners.for_each(
        [&](ProcessId to) { answers += Forger(run, {truth.from}, to).dry_run(lie).reaction.answer != 0 ? 1U : 0U; });
    return answers > run.config().liars.size() && !run.has_ended();
  };
  Forger forger(run, {truth.from}, {truth.to});
  const std::uint64_t true_answer = forger.dry_run({truth.payload, &truth.payload->message}).reaction.answer;
  for (int attempt = 0; attempt < kStaleAttempts; ++attempt) {
    Forger::Draft lie = with_stale_evidence(run, forger.scene(), truth.payload->message);
    if (lie == nullptr) break;
    const std::uint64_t answer = forger.seal(lie).reaction.answer;
    if (answer != 0 && answer != true_answer && wins(lie)) return lie;
  }
  Story story;
  Forger::Draft lie = forger.substitute(truth, story);
  return lie != nullptr && wins(lie) ? lie : nullptr;
}

}  // namespace parley::faults::campaign
