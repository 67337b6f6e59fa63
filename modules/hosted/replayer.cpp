#include "modules/hosted/replayer.hpp"

#include <fmt/format.h>

#include "experiment/interrupt.hpp"
#include "modules/hosted/schedule.hpp"
#include "protocols/core/codec.hpp"
#include "support/error.hpp"

namespace parley::hosted {
namespace {

constexpr std::size_t kSpareSlots = 64;
constexpr std::size_t kSlotsPerProcess = 4;
constexpr std::size_t kBytesPerTransition = 800;
constexpr std::size_t kMostKeptAnswers = 65'536;
constexpr std::uint64_t kMostExploredValues = 16'384;  // the explorer would refuse more, but only after trying these
// Nodes that were dropped may leave goroutines, threads or memory of C behind.
constexpr std::uint64_t kBytesBeforeRenewal = 768 << 20;
constexpr double kSecondsPerRepeatedStep = 0.002;

// After the first calls, rechecks add about one step in so many.
constexpr std::uint64_t kCallsPerRecheckedStep = 16;

// A node gets further only in a long wait or simulation. That is played once, and remembering it would cost a fifth
// more time and push out the steps of the search.
constexpr std::size_t kLongestRemembered = 4096;

using Steps = std::span<const KeptStep* const>;

std::string text_of_step(const KeptStep& step, const Schema& schema) {
  std::tuple<CallKind, std::uint8_t, std::uint64_t, std::string, std::string, std::vector<std::string>,
             std::vector<std::string>>
      parts;
  const std::string versioned = char{kCodecVersion} + step.request;
  decode_into(reflect::ref(parts), std::as_bytes(std::span(versioned)), {.max_bytes = SIZE_MAX});
  const CallKind kind = std::get<0>(parts);
  const auto input = value_from(*schema.slots[kind == CallKind::kTimer ? value_slot::kTimer : value_slot::kMessage],
                                std::get<4>(parts));
  return kind == CallKind::kStart || !input ? "the start" : Call{kind, {}, 0, input->view()}.text();
}

// What the program itself suspects, as further lines. It is asked to explain no steps, which it need not support.
std::string suspicions_of(Child& child, const Schema& schema) {
  child.send(steps_request(0, {}, nullptr, kExplains));
  const std::optional<std::string> frame = child.receive(kPatienceSeconds);
  std::string lines;
  try {
    const Reply reply = frame ? read_reply(schema, {CallKind::kStart, {}}, *frame) : Reply{};
    if (!reply.outcome) return {};
    for (const Action& action : reply.outcome->actions)
      if (action.item.kind == ItemKind::kLog) lines += "\n  " + action.item.data;
  } catch (const Refusal&) {
    return {};
  }
  return lines;
}

Refusal not_repeatable(const std::string& step, bool has_fingerprint, const std::string& suspicions = {}) {
  return Refusal{fmt::format(
      "{} gave another result when it ran again; look for {}a global that nodes share, randomness, the time of day, "
      "addresses, uninitialised memory, threads, the order of a hash table, or a view that changes its node{}",
      step, has_fingerprint ? "state that the fingerprint leaves out, " : "", suspicions)};
}

void compare_checksums(Child& child, Steps steps, const Outcome& outcome, std::uint8_t flags, const Schema& schema) {
  for (std::size_t at = 0; at < steps.size(); ++at)
    if (at >= outcome.checksums.size() || outcome.checksums[at].first != steps[at]->effects ||
        (flags == kRechecks && outcome.checksums[at].second != steps[at]->state))
      throw not_repeatable(text_of_step(*steps[at], schema), steps[at]->is_merging, suspicions_of(child, schema));
}

bool is_usable(const std::unique_ptr<Child>& child) {
  return child != nullptr && child->ending().empty() && child->resident_bytes() < kBytesBeforeRenewal;
}

// Also puts Parley's fingerprint in the place of the program's.
std::shared_ptr<const KeptStep> step_of(const KeptCall& kept, Outcome& outcome, bool merges) {
  const Call& call = kept.call;
  auto step = std::make_shared<KeptStep>(
      KeptStep{call.request(), outcome.checksums.back().first, outcome.checksums.back().second});
  outcome.checksums = decltype(outcome.checksums)();
  if (kept.history != nullptr)
    std::tie(step->from, step->shown) = std::pair(kept.history->step->to, kept.history->step->shown);
  const bool has_fingerprint = !fingerprint_in(outcome.state.ref()).empty();
  step->shown = has_fingerprint ? hash128(std::pair(kept.self, encoding_of(outcome.state.view())))
                                : hash128(std::tuple(step->shown, call.kind, without_schedule(call.number),
                                                     encoding_of(call.input), call.answers));
  step->is_merging = has_fingerprint && merges;
  step->to = step->is_merging ? combine(step->shown, hash128(std::string(call.config)))
                              : combine(step->from, hash128(step->request));
  set_fingerprint(outcome.state.ref(), step->shown);
  return step;
}

Identity first_key_of(const KeptCall& kept) {
  return combine(kept.history != nullptr ? kept.history->step->to : Identity{}, hash128(kept.call.head()));
}

}  // namespace

std::string steps_request(std::size_t slot, Steps steps, const Call* next, std::uint8_t flags) {
  std::string out = Call{CallKind::kSteps, {}, slot}.head(next != nullptr ? flags | kEndsWithNew : flags);
  append_number(out, steps.size() + (next != nullptr ? 1 : 0));
  for (const KeptStep* step : steps) append_blob(out, step->request);
  if (next != nullptr) append_blob(out, next->request());
  append_number(out, 0);
  return out;
}

void Replayer::answer(const Item& question, Call& call) {
  if (drawn_.size() == kMostKeptAnswers)
    throw Refusal(fmt::format("{} draws or reads the clock over {} times", call.text(), kMostKeptAnswers));
  if (rechecks_ == Rechecks::kAll && question.number > kMostExploredValues)
    throw NotApplicable("/parameters", "",
                        fmt::format("{} draws one of {} values, too many to explore; lower the bound, which for Go's "
                                    "packages rand is the parameter RandomSeeds",
                                    call.text(), question.number));
  drawn_.push_back(question);
  key_ = combine(key_, hash128(call.answers.emplace_back(answer_to(question, *program_.schema, call))));
}

const Transition* Replayer::recall(KeptCall& kept) {
  drawn_.clear();
  if (const std::uint64_t number = kept.call.number; number != without_schedule(number)) {
    kept.call.number = without_schedule(number);
    const auto plain = known_.find(first_key_of(kept));
    kept.call.number = number;
    const auto* known = plain == known_.end() ? nullptr : std::get_if<Transition>(&plain->second);
    if (known != nullptr && !schedule_matters(kept.call, known->outcome)) kept.call.number = without_schedule(number);
  }
  key_ = first_key_of(kept);
  for (auto at = known_.find(key_); at != known_.end(); at = known_.find(key_)) {
    if (const auto* transition = std::get_if<Transition>(&at->second)) return transition;
    answer(std::get<Item>(at->second), kept.call);
  }
  return nullptr;
}

std::size_t Replayer::take_slot(const History* live, std::size_t processes) {
  slots_.resize(std::max(slots_.size(), kSpareSlots + kSlotsPerProcess * processes));
  const std::size_t slot =
      live != nullptr
          ? live_.at(live->step->to)
          : static_cast<std::size_t>(std::ranges::min_element(slots_, {}, &Slot::last_use) - slots_.begin());
  if (const std::optional<Identity> node = std::exchange(slots_[slot], {}).node) live_.erase(*node);
  return slot;
}

void Replayer::fill_slot(std::size_t slot, const Identity& node) {
  if (const auto [at, is_new] = live_.try_emplace(node, slot); !is_new) slots_[std::exchange(at->second, slot)] = {};
  slots_[slot] = {node, calls_};
}

void Replayer::repeat(Child& child, std::size_t slot, Steps steps, std::uint8_t flags) const {
  if (steps.empty()) return;
  child.send(steps_request(slot, steps, nullptr, flags));
  const auto frame = child.receive(kPatienceSeconds + kSecondsPerRepeatedStep * static_cast<double>(steps.size()));
  if (!frame) throw not_repeatable(fmt::format("a step, which {},", child.ending()), steps.back()->is_merging);
  const Reply reply = read_reply(*program_.schema, {CallKind::kStart, {}}, *frame);
  compare_checksums(child, steps, reply.outcome.value_or(Outcome{}), flags, *program_.schema);
}

Outcome Replayer::converse(Child& child, Call& call, std::size_t slot, Steps steps, std::uint8_t flags) {
  // Shrinking meets the same hang many times. A fresh process confirms the finding with full patience.
  const double patience = (has_hung_ ? kPatienceSeconds / 32 : kPatienceSeconds) +
                          kSecondsPerRepeatedStep * static_cast<double>(steps.size());
  for (child.send(steps_request(slot, steps, &call, flags));; child.send(call.answers.back())) {
    const std::optional<std::string> frame = child.receive(patience);
    has_hung_ |= child.ending() == kHangs;
    if (!frame) return {.failure = Item{ItemKind::kHang, 0, 0, child.ending()}};
    Reply reply = read_reply(*program_.schema, call, *frame);
    if (!reply.outcome) {
      if (remembers_) known_.insert_or_assign(key_, reply.questions.back());
      answer(reply.questions.back(), call);
      continue;
    }
    compare_checksums(child, steps, *reply.outcome, flags, *program_.schema);
    if (!std::ranges::equal(reply.questions, drawn_))
      throw not_repeatable(call.text(), true, suspicions_of(child, *program_.schema));
    if (!reply.outcome->failure &&
        (reply.outcome->state.data() == nullptr || reply.outcome->checksums.size() <= steps.size()))
      throw Refusal("a reply breaks the interface: expected the state and the checksums of a new step");
    for (const Action& action : reply.outcome->actions)
      bytes_ += kBytesPerNode +
                (action.value.data() != nullptr ? kBytesPerByteOfReply * encoding_of(action.value.view()).size() : 0);
    return *std::move(reply.outcome);
  }
}

Transition Replayer::execute(KeptCall& kept, bool merges, std::vector<std::string>* printed) {
  std::unique_ptr<Child> busy = std::move(first_);  // an exception may leave it in the middle of a step
  if (!is_usable(busy)) {
    slots_.clear();
    live_.clear();
    busy = greeted_child(program_, 0);
  }
  const History* live = kept.history.get();
  while (live != nullptr && !live_.contains(live->step->to)) live = live->before.get();
  const std::size_t slot = take_slot(live, kept.processes);
  std::vector<const KeptStep*> steps = steps_of(kept.history.get(), live);
  std::erase_if(steps, [](const KeptStep* step) { return step->from == step->to; });
  if (printed != nullptr) {
    repeat(*busy, slot, std::exchange(steps, {}), 0);
    busy->take_printed();
  }
  Transition made{converse(*busy, kept.call, slot, steps, printed != nullptr ? kExplains : 0)};
  if (printed != nullptr) *printed = busy->take_printed();
  first_ = std::move(busy);
  bytes_ += kBytesPerTransition + kBytesPerNode * drawn_.size() + sizeof(std::uint32_t) * made.outcome.ran.size();
  if (made.outcome.failure) return made;
  if (kept.call.number != without_schedule(kept.call.number) && !schedule_matters(kept.call, made.outcome)) {
    kept.call.number = without_schedule(kept.call.number);
    if (drawn_.empty()) key_ = first_key_of(kept);
  }
  made.step = step_of(kept, made.outcome, merges);
  bytes_ += made.step->request.size() + kBytesPerByteOfReply * encoding_of(made.outcome.state.view()).size();
  fill_slot(slot, made.step->to);
  return made;
}

// In portions, since the history of a long stall takes seconds, and an interrupt must not wait for that.
void Replayer::recheck(Steps steps) {
  constexpr std::size_t kPortion = 500;
  if (!is_usable(second_)) second_ = greeted_child(program_, 1);
  for (std::size_t done = 0; done < steps.size(); done += kPortion) {
    if (done > 0 && (experiment::was_signalled() || experiment::seconds_left().value_or(1) <= 0)) return;
    repeat(*second_, 0, steps.subspan(done, std::min(kPortion, steps.size() - done)), kRechecks);
  }
}

const Outcome& Replayer::carry_out(KeptCall& kept, Rechecks rechecks, std::vector<std::string>* printed) {
  if (std::exchange(rechecks_, rechecks) != rechecks || bytes_ > kMostRememberedBytes) {
    known_.clear();
    bytes_ = 0;
  }
  ++calls_;
  const Transition* transition = recall(kept);
  kept.is_new = transition == nullptr;
  if (kept.is_new || printed != nullptr) {
    remembers_ = kept.history == nullptr || kept.history->length < kLongestRemembered || kept.history->step->is_merging;
    const std::size_t bytes = bytes_;
    latest_ = execute(kept, rechecks != Rechecks::kNone, printed);
    transition =
        remembers_ ? &std::get<Transition>(known_.insert_or_assign(key_, std::move(latest_)).first->second) : &latest_;
    if (!remembers_) bytes_ = bytes;
  }
  if (transition->step == nullptr) return transition->outcome;
  kept.history = std::make_shared<History>(std::move(kept.history), transition->step);
  kept.history->signatures = std::move(kept.signatures);
  const bool is_due = calls_ <= kFirstRechecked || (kept.is_new && rechecks == Rechecks::kAll) ||
                      hash64(calls_) % ((kept.is_new ? kMissesPerRecheck : kHitsPerRecheck) +
                                        kCallsPerRecheckedStep * kept.history->length) ==
                          0;
  if (is_due && rechecks != Rechecks::kNone) recheck(steps_of(kept.history.get()));
  for (const Action& action : transition->outcome.actions)
    if (action.value.data() != nullptr) require_received(action.value.view(), *kept.history, kept.self);
  return transition->outcome;
}

}  // namespace parley::hosted
