#include "checker/campaign/moves/probed_comparisons.hpp"

#include "checker/campaign/probe/probe.hpp"
#include "faults/value_parts.hpp"

namespace parley::faults::campaign {
namespace {

std::int64_t signed_operand(std::uint64_t bits, std::uint8_t bytes) {
  const int unused = 64 - 8 * bytes;
  return static_cast<std::int64_t>(bits << unused) >> unused;
}

// By the least amount. Returns whether `atom` is a number or text.
bool nudge(reflect::Ref atom) {
  const reflect::Type& type = *atom.type;
  if (type.kind == reflect::Kind::kInteger || type.kind == reflect::Kind::kProcess) {
    reflect::store(atom, reflect::load(reflect::to_const(atom)) ^ 1U);
    return true;
  }
  if (type.kind != reflect::Kind::kString && type.kind != reflect::Kind::kBytes) return false;
  reflect::with_blob(atom, [](auto& blob) {
    using Element = std::remove_reference_t<decltype(blob)>::value_type;
    if (!blob.empty()) blob.back() = static_cast<Element>(blob.back() ^ 1);
  });
  return true;
}

// How one executed comparison depends on the message.
struct Dependence {
  bool follows = false;
  bool is_scrambled = false;  // an operand is a digest of the message, such as a MAC, which the adversary must not see
  bool is_unsigned = false;

  // `number` is the changed part, if that is an unsigned integer.
  void add(const Operands& before, const Operands& after, std::optional<std::uint64_t> number) {
    constexpr std::int64_t kSteepestSlope = 1 << 16;
    for (std::size_t side = 0; side < 2; ++side) {
      const std::int64_t change = signed_operand(after.bits[side] - before.bits[side], before.bytes);
      if (change == 0) continue;
      (change < -kSteepestSlope || change > kSteepestSlope ? is_scrambled : follows) = true;
      is_unsigned |= number == after.bits[side];
    }
  }
};

Comparison comparison_of(const Operands& operands, bool is_unsigned) {
  const auto text_of = [&](std::uint64_t bits) {
    return is_unsigned ? std::to_string(bits) : std::to_string(signed_operand(bits, operands.bytes));
  };
  return {.site = reinterpret_cast<std::uintptr_t>(operands.site),
          .is_equality = true,
          .operands = {text_of(operands.bits[0]), text_of(operands.bits[1])},
          .is_constant = {operands.is_first_constant, false},
          .may_be_order = true};
}

class ProbedReceiver {
 public:
  ProbedReceiver(Execution& run, const Forger& forger)
      : run_(run),
        from_(forger.scene().self),
        to_(forger.receiver()),
        copy_(run.space().options.probe->lease()),
        state_(run.world.locals[to_.value]) {
    // A decoded state shares no pages, whose counts of references other threads would change.
    reflect::assign_bytes(state_.state.honest.ref(), encoding(state_.state.honest.ref()));
  }

  // Every call makes the same draws.
  std::vector<Operands> operands_of(const Erased::Message& message) {
    const Rng rng = run_.rng;
    auto state = state_;
    const auto shared = std::make_shared<const Erased::Message>(message);
    const ProtocolTable& usual = run_.use_handlers(copy_->table());
    std::vector<Operands> seen = copy_->operands_during([&] { run_.rehearse(from_, to_, state, shared); });
    run_.use_handlers(usual);
    run_.rng = rng;
    return seen;
  }

 private:
  Execution& run_;
  ProcessId from_;
  ProcessId to_;
  std::shared_ptr<ProbeCopy> copy_;
  world::LocalState<Faulty> state_;
};

}  // namespace

std::vector<Comparison> probed_comparisons(Execution& run, const Forger& forger, const Erased::Message& message) {
  constexpr std::uint32_t kMostAtoms = 64;
  ProbedReceiver receiver(run, forger);
  receiver.operands_of(message);  // initialises local statics, and lets buffers grow
  const std::vector<Operands> seen = receiver.operands_of(message);
  std::vector<Dependence> dependences(seen.size());
  ValueEditor editor(forger.scene(), {}, run.rng);
  for (std::uint32_t index = 0; index < kMostAtoms; ++index) {
    Erased::Message nudged = message;
    std::optional<std::uint64_t> number;
    std::uint32_t place = 0;
    const bool is_changed = change_atoms(editor, nudged.ref(), false, [&](reflect::Ref atom) {
      if (!atom.type->is_leaf() || place++ != index || !nudge(atom)) return false;
      if (atom.type->kind == reflect::Kind::kInteger && !atom.type->is_signed)
        number = reflect::load(reflect::to_const(atom));
      return true;
    });
    if (place <= index) break;
    if (!is_changed) continue;
    const std::vector<Operands> other = receiver.operands_of(nudged);
    for (std::size_t at = 0; at < std::min(seen.size(), other.size()) && seen[at].site == other[at].site; ++at)
      dependences[at].add(seen[at], other[at], number);
  }
  const bool may_have_secrets = run.world.honest_draws > 0;  // even a short nonce must not be given away
  std::vector<Comparison> comparisons;
  for (std::size_t at = 0; at < seen.size(); ++at)
    if (dependences[at].follows && !dependences[at].is_scrambled && (seen[at].is_first_constant || !may_have_secrets))
      comparisons.push_back(comparison_of(seen[at], dependences[at].is_unsigned));
  return comparisons;
}

}  // namespace parley::faults::campaign
