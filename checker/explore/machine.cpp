#include "checker/explore/machine.hpp"

#include <algorithm>
#include <utility>

#include "checker/explore/fingerprint.hpp"
#include "support/check.hpp"
#include "support/error.hpp"

namespace parley::explore {

std::uint32_t InputTable::intern(const Input& input) {
  check(input.from < (1U << 24), "more than 16 million processes in an exploration");
  const std::uint64_t key =
      (static_cast<std::uint64_t>(input.kind) << 56) | (std::uint64_t{input.from} << 32) | input.content;
  const std::uint32_t known = ids_.find(key);
  if (known != FlatMap::kNone) return known;
  const auto id = static_cast<std::uint32_t>(inputs_.size());
  ids_.insert(key, id);
  inputs_.push_back(input);
  return id;
}

std::uint32_t EffectTable::intern(Effect effect) {
  std::sort(effect.sent.begin(), effect.sent.end());
  std::sort(effect.learned.begin(), effect.learned.end());
  std::vector<std::uint32_t> words{static_cast<std::uint32_t>(effect.sent.size()),
                                   static_cast<std::uint32_t>(effect.outputs.size()), effect.broken.bits,
                                   effect.leaves_bounds ? 1U : 0U};
  for (const Effect::Sent& sent : effect.sent) words.insert(words.end(), {sent.slot, sent.input});
  words.insert(words.end(), effect.outputs.begin(), effect.outputs.end());
  words.insert(words.end(), effect.learned.begin(), effect.learned.end());
  const auto place = ids_.intern(words);
  if (!place.fresh) return place.id;
  std::vector<std::uint32_t>& receivers = receivers_.emplace_back();
  for (const Effect::Sent& sent : effect.sent)
    if (receivers.empty() || receivers.back() != sent.slot) receivers.push_back(sent.slot);
  global_.push_back(effect.outputs.empty() && effect.learned.empty() && effect.broken.empty() ? 0 : 1);
  effects_.push_back(std::move(effect));
  return place.id;
}

// Only those that are asked for: an adversary learns in thousands of ways, and a search must end when it is told to.
const std::vector<std::uint32_t>& Machine::injections(std::uint32_t slot, std::uint32_t knowledge) {
  injections_.resize(inputs_.size());
  Lists& lists = injections_[slot];
  if (lists.size() <= knowledge) lists.resize(knowledge + 1);
  if (!lists[0]) lists[0] = make_injections(slot, 0);
  if (!lists[knowledge]) lists[knowledge] = make_injections(slot, knowledge);
  return *lists[knowledge];
}

const std::vector<std::uint32_t>& Machine::alphabet(std::uint32_t knowledge) {
  if (alphabets_.size() <= knowledge) alphabets_.resize(knowledge + 1);
  std::optional<std::vector<std::uint32_t>>& payloads = alphabets_[knowledge];
  if (payloads) return *payloads;
  payloads = byzantine().empty() ? std::vector<std::uint32_t>() : make_alphabet(knowledge);
  alphabet_words_ += payloads->capacity();
  return *payloads;
}

std::vector<std::uint32_t> Machine::make_injections(std::uint32_t slot, std::uint32_t knowledge) {
  std::vector<std::uint32_t> result;
  std::vector<std::uint32_t> before = injections_[slot][0].value_or(result);
  std::sort(before.begin(), before.end());
  for (const std::uint32_t payload : alphabet(knowledge)) {
    byzantine().for_each([&](ProcessId from) {
      const std::uint32_t input = injection(slot, from, payload);
      if (!std::binary_search(before.begin(), before.end(), input)) result.push_back(input);
    });
  }
  return result;
}

std::uint32_t Machine::learn(std::uint32_t knowledge, std::span<const std::uint32_t> learned) {
  const std::span<const std::uint32_t> known = knowledge_[knowledge];
  std::vector<std::uint32_t> all(known.begin(), known.end());
  all.insert(all.end(), learned.begin(), learned.end());
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return knowledge_.intern(all).id;
}

std::uint32_t Machine::renamed_knowledge(std::uint32_t knowledge, const Renaming& renaming) {
  const std::span<const std::uint32_t> known = knowledge_[knowledge];
  std::vector<std::uint32_t> all(known.begin(), known.end());
  for (std::uint32_t& statement : all) statement = renamed_statement(statement, renaming);
  std::sort(all.begin(), all.end());
  return knowledge_.intern(all).id;
}

std::uint64_t Machine::input_hash(std::uint32_t slot, std::uint32_t input) const {
  const Input& what = inputs_[slot][input];
  const std::array words{static_cast<std::uint32_t>(what.kind), what.from, what.content};
  return fingerprint(words.data(), words.size());
}

void Machine::limit_outcomes(std::uint32_t slot, std::size_t count) const {
  constexpr std::size_t kMostOutcomes = std::size_t{1} << 14;
  if (count < kMostOutcomes) return;
  throw NotApplicable("/parameters", "",
                      "expected steps of at most " + std::to_string(kMostOutcomes) + " outcomes, a step of process " +
                          std::to_string(identity(slot).value) +
                          " draws from more: give smaller ranges, if only under /explore/parameters");
}

PropertySet Machine::failure_property() const {
  return properties().size() < 32 ? PropertySet::of(properties().size()) : PropertySet{};
}

const FailedReaction* Machine::failure_of(std::uint32_t slot, std::uint32_t local, std::uint32_t input,
                                          std::uint32_t outcome) const {
  const auto found = failures_.find({slot, local, input});
  return found != failures_.end() && found->second.outcome == outcome ? &found->second : nullptr;
}

const Failure* Machine::run_handler(const Question& question, std::uint32_t outcome, const Choices& choices,
                                    FunctionRef<void()> handler) {
  // A loop that never ends usually does so for many inputs, and one expansion tries them all.
  constexpr double kFurtherHangSeconds = kHangSeconds / 20;
  const auto [slot, local, input] = question;
  if (const FailedReaction* known = failure_of(slot, local, input, outcome)) return &known->failure;
  std::optional<Failure> failure = contain_protocol(handler, has_hung_ ? kFurtherHangSeconds : kHangSeconds);
  if (!failure) return nullptr;
  if (failure_property().empty())
    throw NotApplicable("/protocol", "",
                        "expected at most 31 properties and invariants, to trace a handler that " + failure->text);
  if (failure->kind == Failure::Kind::kHang) {
    has_hung_ = true;
    work_ += static_cast<std::uint64_t>(kFurtherHangSeconds * 1e9);
  }
  // Choices beyond a tape are 0, and a handler that hangs may have drawn millions.
  std::span<const std::uint64_t> tape = choices.taken();
  while (!tape.empty() && tape.back() == 0) tape = tape.first(tape.size() - 1);
  FailedReaction& failed = failures_[question];
  failed = {outcome, {tape.begin(), tape.end()}, *std::move(failure)};
  return &failed.failure;
}

Machine::Inspected& Machine::inspected(std::uint32_t slot, std::uint32_t local) {
  inspected_.resize(inputs_.size());
  std::vector<Inspected>& all = inspected_[slot];
  if (all.size() <= local) all.resize(local + 1 + local / 2);
  Inspected& entry = all[local];
  if (entry.known) return entry;
  if (const LocalView at = view(slot, local); at.state != nullptr) {
    entry.broken = invariants_.violated(InvariantScope::kProcess,
                                        {.state = at.state, .other = at.durable, .self = identity(slot)});
    entry.out_of_bounds = !within_bounds(slot, local);
  }
  entry.known = true;
  return entry;
}

void Machine::inspect(const Question& question, std::uint32_t after, Effect& effect) {
  const std::uint32_t slot = question[0];
  const std::uint32_t before = question[1];
  const Input& input = inputs_[slot][question[2]];
  if (input.kind == EventKind::kInject &&
      (after != before || !effect.sent.empty() || !effect.outputs.empty() || effect.answers_adversary))
    accepted_.insert({input.from, kind_of(input.content), identity(slot).value});
  Inspected& entry = inspected(slot, after);
  effect.broken = effect.broken | entry.broken;
  effect.leaves_bounds = entry.out_of_bounds;
  if (invariants_.of(InvariantScope::kStep).empty()) return;
  const auto violated = [&] {
    const InvariantInput step{.state = view(slot, after).state, .other = view(slot, before).state};
    const bool stays_up = step.state != nullptr && step.other != nullptr;  // so it is a message or a timer
    return stays_up ? invariants_.violated(InvariantScope::kStep, step) : PropertySet{};
  };
  if (before == after && !entry.staying) entry.staying = violated();
  effect.broken = effect.broken | (before == after ? *entry.staying : violated());
}

// Every answer ends in encoding its values, and making them costs about as much as they are large.
void Machine::count_encoding(std::size_t bytes) {
  constexpr std::uint64_t kWorkPerValue = 300;
  constexpr std::uint64_t kWorkPerByte = 6;
  work_ += kWorkPerValue + kWorkPerByte * bytes;
}

std::size_t Machine::shared_bytes() const {
  std::size_t sum = alphabet_words_ * sizeof(std::uint32_t);
  for (const std::vector<Inspected>& all : inspected_) sum += all.capacity() * sizeof(Inspected);
  return sum;
}

}  // namespace parley::explore
