#include "checker/campaign/moves/probed_comparisons.hpp"

#include "checker/campaign/probe/probe.hpp"
#include "faults/value_parts.hpp"

namespace parley::faults::campaign {
namespace {

__extension__ using Wide = __int128;

std::int64_t signed_operand(std::uint64_t bits, std::uint8_t bytes) {
  const int unused = 64 - 8 * bytes;
  return static_cast<std::int64_t>(bits << unused) >> unused;
}

bool may_nudge(const reflect::Type& type) {
  using enum reflect::Kind;
  return type.kind == kInteger || type.kind == kProcess || type.kind == kString || type.kind == kBytes;
}

// Returns false if a number has wrapped around.
bool nudge(reflect::Ref atom, int by) {
  if (atom.type->kind <= reflect::Kind::kProcess) {
    const std::uint64_t number = reflect::load(reflect::to_const(atom)) + static_cast<std::uint64_t>(by);
    reflect::store(atom, number);
    return reflect::load(reflect::to_const(atom)) == number;
  }
  reflect::with_blob(atom, [&](auto& blob) {
    using Element = typename std::remove_reference_t<decltype(blob)>::value_type;
    if (!blob.empty()) blob.back() = static_cast<Element>(blob.back() + by);
  });
  return true;
}

struct NudgedRun {
  int by = 0;
  std::vector<Operands> operands = {};  // as far as it takes the path of the unchanged message
  std::uint64_t number = 0;             // the changed atom
  bool is_signed = false;
  bool is_process = false;
};

// Whether the changed atom may select an element of a table: a process, or a number that is tested for a low limit.
bool is_index(const std::vector<NudgedRun>& runs, const std::vector<Operands>& plain) {
  constexpr std::uint64_t kMostElements = 256;
  for (const NudgedRun& run : runs) {
    if (run.is_process) return true;
    const std::uint64_t index = run.number - static_cast<std::uint64_t>(run.by);
    for (std::size_t at = 0; at < run.operands.size(); ++at)
      for (const std::size_t side : {0U, 1U}) {
        const std::uint64_t limit = plain[at].bits[1 - side];
        const bool is_operand = plain[at].bits[side] == index && run.operands[at].bits[side] == run.number;
        if (is_operand && index <= limit && limit <= kMostElements) return true;
      }
  }
  return false;
}

// How one executed comparison depends on the message.
struct Dependence {
  std::uint64_t slope = 0;
  bool is_scrambled = false;  // an operand is a digest of the message, such as a MAC, which the adversary must not see
  bool is_direct = false;     // an operand is a number of the message
  bool is_unsigned = false;

  // `runs` have changed the same atom. One alone cannot tell a short digest from a sum.
  void add(const Operands& plain, std::size_t at, std::size_t side, const std::vector<NudgedRun>& runs, bool selects) {
    std::vector<const NudgedRun*> reached;
    for (const NudgedRun& run : runs)
      if (at < run.operands.size()) reached.push_back(&run);
    if (reached.size() < 2) return;
    const auto change_in = [&](const NudgedRun* run) {
      return signed_operand(run->operands[at].bits[side] - plain.bits[side], plain.bytes);
    };
    const NudgedRun& first = *reached.front();
    const auto is_in_line = [&](const NudgedRun* run) {
      return Wide{change_in(run)} * first.by == Wide{change_in(&first)} * run->by;
    };
    const bool is_linear = std::ranges::all_of(reached, is_in_line);
    is_scrambled |= !is_linear && !selects;
    if (!is_linear || change_in(&first) == 0) return;
    const Wide steepness = Wide{change_in(&first)} / first.by;
    slope = static_cast<std::uint64_t>(steepness < 0 ? -steepness : steepness);
    if (signed_operand(first.number - first.operands[at].bits[side], plain.bytes) != 0) return;
    is_direct = true;
    is_unsigned = !first.is_signed;
  }
};

Comparison comparison_of(const Operands& operands, const Dependence& dependence) {
  const auto text_of = [&](std::uint64_t bits) {
    return dependence.is_unsigned ? std::to_string(bits) : std::to_string(signed_operand(bits, operands.bytes));
  };
  return {.site = reinterpret_cast<std::uintptr_t>(operands.site),
          .is_equality = true,
          .operands = {text_of(operands.bits[0]), text_of(operands.bits[1])},
          .is_constant = {operands.is_first_constant, false},
          .may_be_order = true,
          .slope = dependence.slope};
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

// Changes the number or text at `index` both ways. None if the message has no more.
std::vector<NudgedRun> nudged_runs(ProbedReceiver& receiver, ValueEditor& editor, const Erased::Message& message,
                                   std::uint32_t index, const std::vector<Operands>& plain) {
  std::vector<NudgedRun> runs;
  const auto is_whole = [&](const NudgedRun& run) { return run.operands.size() == plain.size(); };
  for (const int by : {1, -1, 2, -2}) {
    if (std::ranges::count_if(runs, is_whole) == 2) break;  // the others are for a number at the edge of its range
    NudgedRun run{by};
    Erased::Message nudged = message;
    std::uint32_t place = 0;
    const bool is_nudged = change_atoms(editor, nudged.ref(), false, [&](reflect::Ref atom) {
      if (!may_nudge(*atom.type) || place++ != index || !nudge(atom, by)) return false;
      if (atom.type->kind <= reflect::Kind::kProcess) run.number = reflect::load(reflect::to_const(atom));
      run.is_signed = atom.type->is_signed;
      run.is_process = atom.type->kind == reflect::Kind::kProcess;
      return true;
    });
    if (!is_nudged) continue;
    run.operands = receiver.operands_of(nudged);
    const auto departure = std::ranges::mismatch(run.operands, plain, {}, &Operands::site, &Operands::site).in1;
    run.operands.erase(departure, run.operands.end());
    runs.push_back(std::move(run));
  }
  return runs;
}

}  // namespace

std::vector<Comparison> probed_comparisons(Execution& run, const Forger& forger, const Erased::Message& message) {
  constexpr std::uint32_t kMostAtoms = 64;
  ProbedReceiver receiver(run, forger);
  receiver.operands_of(message);  // initialises local statics, and lets buffers grow
  const std::vector<Operands> plain = receiver.operands_of(message);
  std::vector<Dependence> dependences(plain.size());
  ValueEditor editor(forger.scene(), {}, run.rng);
  for (std::uint32_t index = 0; index < kMostAtoms; ++index) {
    const std::vector<NudgedRun> runs = nudged_runs(receiver, editor, message, index, plain);
    if (runs.empty()) break;
    const bool selects = is_index(runs, plain);
    for (std::size_t at = 0; at < plain.size(); ++at)
      for (const std::size_t side : {0U, 1U}) dependences[at].add(plain[at], at, side, runs, selects);
  }
  std::vector<Comparison> comparisons;
  for (std::size_t at = 0; at < plain.size(); ++at) {
    const Dependence& dependence = dependences[at];
    // Any other may involve a nonce, as in `sequence - nonce < 4`.
    const bool is_public = !run.world.has_chosen || (plain[at].is_first_constant && dependence.is_direct);
    if (dependence.slope != 0 && !dependence.is_scrambled && is_public)
      comparisons.push_back(comparison_of(plain[at], dependence));
  }
  return comparisons;
}

}  // namespace parley::faults::campaign
