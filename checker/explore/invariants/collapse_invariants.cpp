// How a collapsed system judges a state. Invariants of one process are effects of steps, kept in the state's rest.
#include "checker/explore/collapse.hpp"

namespace parley::explore {

void Collapse::prepare_invariants() {
  properties_.assign(machine_.properties().begin(), machine_.properties().end());
  failure_ = machine_.failure_property();
  if (!failure_.empty()) properties_.push_back(kHandlersReturn);
  // A minimised state consists of representatives, which need not occur together in any run.
  if (machine_.invariants().joint().empty() || minimized()) return;
  const auto rename = [this](std::uint32_t renaming, JointInvariants::Placed placed) -> JointInvariants::Placed {
    const std::uint32_t local = renamed_locals_[table_of(renaming, placed.slot)].find(placed.local);
    check(local != kNone, "a state is judged before its renamings are known");
    return {targets_[renaming][placed.slot], local};
  };
  joint_ = std::make_unique<JointInvariants>(machine_, std::max<std::size_t>(group_.size(), 1), rename);
}

Judgement Collapse::judge(const std::uint32_t* state) const {
  Judgement judgement = rest_[state[rest_at()]].judgement;
  if (joint_ != nullptr) judgement.broken = judgement.broken | joint_->violated(state);
  return judgement;
}

// The search begins when all processes have started, but replay and campaigns also check the states before.
void Collapse::judge_partial_start(std::uint32_t* state) {
  if (joint_ == nullptr) return;
  Rest rest = rest_[state[rest_at()]];
  rest.broken = rest.broken | joint_->violated_by_all(state);
  state[rest_at()] = learn_rest(rest);
}

}  // namespace parley::explore
