// What PBFT needs to go on, and what no safety rests on: time-outs that double (section 4.5.2), and messages sent again
// to those who report that they lack them.
#include <algorithm>

#include "protocols/consensus/pbft/handlers.hpp"
#include "protocols/consensus/pbft/rules.hpp"
#include "protocols/consensus/raft/machine_digest.hpp"

namespace parley::pbft {

namespace {

// A replica waits for requests to be executed (the primary too, as the others may have left its view); one that has
// left for the next view to be opened, once a quorum has left for it. Who has gone on to a later view counts: it will
// not come back, so waiting for more of them could be in vain.
bool waits(const Step& step) {
  const Replica& replica = step.replica;
  if (replica.active) return !replica.pending.empty();
  const auto gone = std::count_if(replica.reports.begin(), replica.reports.end(),
                                  [&](const auto& known) { return known.second.statement().view >= replica.view; });
  return static_cast<std::uint32_t>(gone) >= quorum(step.config);
}

// "This period should be long enough": it doubles with every view left in vain. Doubling ends somewhere, so that what
// was learnt in bad times does not outlast them for long: no more than 16 times `request_ticks`, which the time that a
// request takes must stay below.
constexpr std::uint32_t kDoublings = 4;
Ticks patience(const Step& step) {
  return {step.config.request_ticks << std::min(step.replica.attempts, kDoublings)};
}

// No client waits for a null or repeated request, yet fewer than t + 1 replicas may have executed one. A report of that
// and a prepared certificate, which one liar cannot make up, are then a reason to change the view. Those who
// executed it may have restarted and report nothing, but t + 1 correct replicas have prepared it in this view.
bool misses_entry(const Replica& replica) {
  const Sequence next = replica.executed + 1;
  const std::size_t place = replica.executed - replica.stable;
  if (replica.active && place < replica.slots.size() && replica.slots[place].prepared) return true;
  if (!replica.active || !replica.reported.contains(next)) return false;
  const auto is_of_next = [&](const Certificate& some) { return some.proposal.ordering.statement().sequence == next; };
  return replica.prepared.contains(next) || std::ranges::any_of(replica.reports, [&](const auto& known) {
           return std::ranges::any_of(known.second.statement().prepared, is_of_next);
         });
}

// ViewTimeout starts anew with every execution, so it misses a client that starves while others are served. A busy
// replica therefore also times one pending request in each status period. The primary allows half as long, to serve it
// before the backups give up.
void time_one_request(const Step& step) {
  constexpr Sequence kBusy = 64;
  const Replica& replica = step.replica;
  if (!replica.active || replica.executed < kBusy || replica.pending.empty()) return;
  const auto drawn = static_cast<std::ptrdiff_t>(hash64(replica.executed) % replica.pending.size());
  const auto& [client, request] = *std::next(replica.pending.begin(), drawn);
  step.context.set_timer(RequestOverdue{replica.view, replica.executed, client, request.statement().request},
                         Ticks{step.config.request_ticks << (kDoublings - (is_primary(step) ? 1 : 0))});
}

std::size_t bulk_of(const Step& step, const Signed<ViewReport>& report) {
  std::size_t bytes = 0;
  for (const Certificate& known : report.statement().prepared)
    bytes += consensus::bulk_of(known.proposal.requests, consensus::limits_of(step.config));
  return bytes;
}

// Returns the bytes of long requests that it sent, as does resend_requests.
std::size_t send_view(const Step& step, ProcessId to) {
  std::size_t bytes = 0;
  if (!step.replica.active) {
    const auto own = step.replica.reports.find(step.self());  // to sign it again would hash all its requests
    const bool is_current = own != step.replica.reports.end() && own->second.statement().view == step.replica.view &&
                            own->second.statement().stable == step.replica.stable;
    ViewChange message{is_current ? own->second : make_report(step)};
    bytes = bulk_of(step, message.report);
    step.context.send(to, std::move(message));
  } else if (step.replica.opening) {
    for (const Signed<ViewReport>& report : step.replica.opening->statement().reports) bytes += bulk_of(step, report);
    step.context.send(to, NewView{*step.replica.opening});
  }
  return bytes;
}

// Its own part in one number: pre-prepare or prepare, and commit. Repeated votes are the same votes.
void send_votes(const Step& step, ProcessId to, const Slot& slot) {
  if (!slot.proposal) return;
  const Ordering& ordering = slot.proposal->ordering.statement();
  if (is_primary(step)) {
    // A null request was ordered by the opening of the view, which goes before.
    if (!slot.proposal->requests.empty()) step.context.send(to, *slot.proposal);
  } else {
    step.context.send(to, Prepare{step.context.sign(Acceptance{ordering.view, ordering.sequence, ordering.digest})});
  }
  if (slot.prepared) step.context.send(to, Commit{ordering.view, ordering.sequence, ordering.digest});
}

// A replica that missed what others have discarded needs their state, or at least the proof that its own is stable: it
// takes part in nothing beyond its window. t+1 of them answer, in the order of identities
// behind its own, so that one of them is correct.
void offer_state(const Step& step, ProcessId to, Sequence executed) {
  const Replica& replica = step.replica;
  const std::uint32_t behind = (step.self().value + step.config.n - to.value) % step.config.n;
  if (behind > weak_quorum(step.config)) return;
  const Machine& state = replica.snapshots.at(replica.stable);
  const bool proof_suffices = executed >= replica.stable && raft::has_paged_digest(state, step.config.checkpoint_bytes);
  step.context.send(to, StateTransfer{replica.stable, replica.proof, proof_suffices ? Machine{} : state});
}

// Its own claims of checkpoints that are not stable for `to`: were they lost, all would stand at the end of the window.
void send_claims(const Step& step, ProcessId to, Sequence stable) {
  const auto& claims = step.replica.claims;
  for (auto known = claims.upper_bound(stable); known != claims.end(); ++known)
    for (const Signed<StateClaim>& claim : known->second.claims)
      if (claim.signer() == step.self()) step.context.send(to, Checkpoint{claim});
}

std::size_t resend_requests(const Step& step, ProcessId to, const Status& status) {
  const Replica& replica = step.replica;
  std::size_t bytes = 0;
  const bool needs_state_first = status.executed < replica.stable && limits_bulk(step);
  for (auto known = replica.committed.upper_bound(status.executed);
       !needs_state_first && known != replica.committed.end() && known->first <= replica.executed; ++known) {
    step.context.send(to, Executed{known->first, known->second});
    bytes += consensus::bulk_of(known->second, consensus::limits_of(step.config));
  }
  if (!replica.active || status.view != replica.view || !status.active) return bytes;
  for (std::size_t place = replica.executed - replica.stable; place < replica.slots.size(); ++place) {
    const Slot& slot = replica.slots[place];
    send_votes(step, to, slot);
    if (slot.proposal && is_primary(step))
      bytes += consensus::bulk_of(slot.proposal->requests, consensus::limits_of(step.config));
  }
  return bytes;
}

// A slow replica keeps reporting that it lacks what is already in its queue. Answering every report with megabytes
// would slow it down further, until no view change ends in time.
void pause_after(const Step& step, ProcessId peer, std::size_t bulk) {
  constexpr std::size_t kMaxPause = 16;
  const std::size_t per_status = step.config.checkpoint_bytes / kMaxPause;
  if (bulk < per_status || !limits_bulk(step)) return;
  if (!step.replica.paused) step.replica.paused.emplace();
  (*step.replica.paused)[peer] = std::min(bulk / per_status, kMaxPause);
}

// Whether `peer` was paused.
bool count_down_pause(Replica& replica, ProcessId peer) {
  if (!replica.paused || !replica.paused->contains(peer)) return false;
  if (--replica.paused->at(peer) == 0) replica.paused->erase(peer);
  return true;
}

// Under load every replica lacks what is on its way. Only one that has stopped executing has lost something.
bool keeps_up(Replica& replica, ProcessId peer, const Status& status) {
  if (!replica.window) return false;
  if (!replica.positions) replica.positions.emplace();
  const bool has_moved = std::exchange((*replica.positions)[peer], status.executed) < status.executed;
  return has_moved && status.active && status.view == replica.view;
}

}  // namespace

void watch(const Step& step) {
  if (waits(step) == step.replica.timing) return;
  if (step.replica.timing) return stop_watching(step);
  step.replica.timing = true;
  step.context.set_timer(ViewTimeout{}, patience(step));
}

void stop_watching(const Step& step) {
  if (!step.replica.timing) return;
  step.replica.timing = false;
  step.context.cancel_timer(ViewTimeout{});
}

void rewatch(const Step& step) {
  step.replica.timing = waits(step);
  if (step.replica.timing) {
    step.context.set_timer(ViewTimeout{}, patience(step));
  } else {
    step.context.cancel_timer(ViewTimeout{});
  }
}

void on_view_timeout(const Step& step) {
  step.replica.timing = false;
  if (waits(step) || misses_entry(step.replica)) leave_for(step, step.replica.view + 1);
}

void on_request_overdue(const Step& step, const RequestOverdue& overdue) {
  Replica& replica = step.replica;
  const auto pending = replica.pending.find(overdue.client);
  if (!replica.active || replica.view != overdue.view || pending == replica.pending.end()) return;
  if (pending->second.statement().request != overdue.request) return;
  if (!is_primary(step)) return leave_for(step, replica.view + 1);
  replica.overdue = overdue.client;
}

void report_status(const Step& step) {
  step.context.broadcast(Status{step.replica.view, step.replica.active, step.replica.executed, step.replica.stable});
}

void on_status_due(const Step& step) {
  step.context.set_timer(StatusDue{}, Ticks{step.config.status_ticks});
  report_status(step);
  time_one_request(step);
  plan_checkpoint(step);
  if (step.replica.timing || !misses_entry(step.replica)) return;
  step.replica.timing = true;
  step.context.set_timer(ViewTimeout{}, patience(step));
}

void on_status(const Step& step, ProcessId from, const Status& status) {
  const Replica& replica = step.replica;
  const bool is_moving = keeps_up(step.replica, from, status);
  if (is_moving && is_loaded(replica)) return send_claims(step, from, status.stable);
  const bool resends = !count_down_pause(step.replica, from);
  const bool lacks_view = status.view < replica.view || (status.view == replica.view && !status.active);
  std::size_t bytes = resends && lacks_view ? send_view(step, from) : 0;
  if (status.stable < replica.stable && !is_moving) offer_state(step, from, status.executed);
  send_claims(step, from, status.stable);
  if (resends) bytes += resend_requests(step, from, status);
  pause_after(step, from, bytes);
}

}  // namespace parley::pbft
