#include "protocols/consensus/pbft/invariants.hpp"

#include <algorithm>

#include "protocols/consensus/endorsement.hpp"
#include "protocols/consensus/pbft/rules.hpp"
#include "protocols/core/equal.hpp"

namespace parley::pbft {
namespace {

const Replica* replica_in(const State& state) {
  return std::get_if<Replica>(&state.part);
}

const Ordering& ordering_in(const PrePrepare& proposal) {
  return proposal.ordering.statement();
}

const Slot* slot_for(const Replica& replica, Sequence sequence) {
  const bool is_kept = sequence > replica.stable && sequence - replica.stable <= replica.slots.size();
  const Slot* slot = is_kept ? &replica.slots[sequence - replica.stable - 1] : nullptr;
  return slot != nullptr && slot->proposal ? slot : nullptr;
}

bool is_sound(const Config& config, const PrePrepare& proposal) {
  return proposal.ordering.signer() == primary_of(config, ordering_in(proposal).view) &&
         ordering_in(proposal).digest == digest_of_requests(proposal.requests) &&
         std::ranges::all_of(proposal.requests, [&](const auto& asked) { return asked.signer().value >= config.n; });
}

bool is_sound(const Config& config, const Certificate& certificate) {
  const Ordering& ordering = ordering_in(certificate.proposal);
  ProcessSet signers = consensus::endorsers(config.n, certificate.acceptances,
                                            Acceptance{ordering.view, ordering.sequence, ordering.digest});
  signers.insert(certificate.proposal.ordering.signer());
  return signers.size() >= quorum(config) && is_sound(config, certificate.proposal);
}

bool is_sound(const Config& config, Sequence stable, const StableProof& proof) {
  if (stable == 0 || proof.empty()) return stable == 0;
  const StateClaim claim{stable, proof.front().statement().state};
  return consensus::endorsers(config.n, proof, claim).size() >= quorum(config);
}

bool is_sound(const Config& config, const ViewReport& report) {
  const auto is_proved = [&](const Certificate& certificate) { return is_sound(config, certificate); };
  return is_sound(config, report.stable, report.proof) && std::ranges::all_of(report.prepared, is_proved);
}

bool is_sound(const Config& config, View view, const Signed<ViewOpening>& opening) {
  ProcessSet signers;
  for (const Signed<ViewReport>& report : opening.statement().reports) {
    if (report.signer().value < config.n && report.statement().view == view) signers.insert(report.signer());
    if (!is_sound(config, report.statement())) return false;
  }
  return opening.signer() == primary_of(config, view) && signers.size() >= quorum(config);
}

// Section 4.4: nothing below a reported checkpoint, and else what was prepared in the highest view.
bool continues(const ViewOpening& opening, const Ordering& ordering) {
  const Ordering* latest = nullptr;
  for (const Signed<ViewReport>& report : opening.reports) {
    if (report.statement().stable >= ordering.sequence) return false;
    for (const Certificate& certificate : report.statement().prepared)
      if (const Ordering& earlier = ordering_in(certificate.proposal); earlier.sequence == ordering.sequence)
        if (latest == nullptr || latest->view < earlier.view) latest = &earlier;
  }
  return latest == nullptr || latest->digest == ordering.digest;
}

// Section 4.4: O has an ordering for each number that a report has prepared above the latest checkpoint.
bool reissues_all(const ViewOpening& opening) {
  Sequence stable = 0;
  Sequence last = 0;
  for (const Signed<ViewReport>& report : opening.reports) {
    stable = std::max(stable, report.statement().stable);
    for (const Certificate& certificate : report.statement().prepared)
      last = std::max(last, ordering_in(certificate.proposal).sequence);
  }
  return last <= stable || opening.orderings.size() >= last - stable;
}

}  // namespace

bool votes_are_durable(const Config&, ProcessId, const State& state, const Durable& durable) {
  const Replica* replica = replica_in(state);
  if (replica == nullptr) return true;
  if (replica->view != durable.view || replica->active != durable.active) return false;
  return std::ranges::all_of(replica->slots, [&](const Slot& slot) {
    if (!slot.proposal) return true;
    const Ordering& ordering = ordering_in(*slot.proposal);
    const auto accepted = durable.accepted.find(ordering.sequence);
    const auto prepared = durable.prepared.find(ordering.sequence);
    return accepted != durable.accepted.end() && ordering_in(accepted->second) == ordering &&
           (!slot.prepared ||
            (prepared != durable.prepared.end() && ordering_in(prepared->second.proposal) == ordering));
  });
}

bool proofs_are_sound(const Config& config, const State& state) {
  const Replica* replica = replica_in(state);
  if (replica == nullptr) return true;
  for (const Slot& slot : replica->slots)
    if (slot.proposal &&
        (ordering_in(*slot.proposal).view != replica->view || (!slot.prepared && !is_sound(config, *slot.proposal))))
      return false;
  for (const auto& [sequence, certificate] : replica->prepared)
    if (!is_sound(config, certificate)) return false;
  for (const auto& [signer, report] : replica->reports)
    if (!is_sound(config, report.statement())) return false;
  return is_sound(config, replica->stable, replica->proof) &&
         (!replica->opening || is_sound(config, replica->view, *replica->opening));
}

bool view_continues_earlier_ones(const Config&, const State& state) {
  const Replica* replica = replica_in(state);
  if (replica == nullptr || !replica->opening) return true;
  if (!reissues_all(replica->opening->statement())) return false;
  return std::ranges::all_of(replica->slots, [&](const Slot& slot) {
    return !slot.proposal || continues(replica->opening->statement(), ordering_in(*slot.proposal));
  });
}

bool memory_is_bounded(const Config& config, const State& state) {
  const Replica* replica = replica_in(state);
  if (replica == nullptr) return true;
  const Sequence top = replica->stable + window(config);
  const auto beyond = std::distance(replica->claims.upper_bound(top), replica->claims.end());
  return replica->slots.size() <= window(config) && replica->reported.upper_bound(top) == replica->reported.end() &&
         beyond <= config.n && replica->pending.size() <= config.clients;
}

bool prepared_agree(const Config&, const State& first, const State& second) {
  const Replica* a = replica_in(first);
  const Replica* b = replica_in(second);
  if (a == nullptr || b == nullptr) return true;
  return std::ranges::all_of(a->prepared, [&](const auto& known) {
    const Ordering& ours = ordering_in(known.second.proposal);
    const auto other = b->prepared.find(known.first);
    if (other == b->prepared.end()) return true;
    const Ordering& theirs = ordering_in(other->second.proposal);
    const Slot* slot = slot_for(*a, known.first);
    const bool binds = theirs.view == ours.view || (theirs.view > ours.view && slot != nullptr && slot->committed);
    return !binds || theirs.digest == ours.digest;
  });
}

bool machines_match(const Config&, const State& first, const State& second) {
  const Replica* a = replica_in(first);
  const Replica* b = replica_in(second);
  return a == nullptr || b == nullptr || a->executed != b->executed || equal(a->machine, b->machine);
}

bool only_advances(const Config&, const State& before, const State& after) {
  const Replica* old = replica_in(before);
  const Replica* now = replica_in(after);
  if (old == nullptr) return true;
  if (now->view < old->view || now->stable < old->stable || now->executed < old->executed) return false;
  return now->view > old->view || std::ranges::all_of(old->slots, [&](const Slot& slot) {
           if (!slot.proposal || ordering_in(*slot.proposal).sequence <= now->stable) return true;
           const Slot* kept = slot_for(*now, ordering_in(*slot.proposal).sequence);
           return kept != nullptr && ordering_in(*kept->proposal) == ordering_in(*slot.proposal);
         });
}

}  // namespace parley::pbft
