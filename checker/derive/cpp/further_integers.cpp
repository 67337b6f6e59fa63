#include "checker/derive/cpp/further_integers.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <limits>

#include "checker/derive/cpp/procession.hpp"
#include "checker/derive/cpp/spare_tables.hpp"

namespace parley::derive::cpp {
namespace {

// With those that the code tells apart. Each multiplies the messages and the locations.
constexpr std::size_t kMostWithFurther = kMostIntegers + 2;
// A search of so many paths leaves time for one with kBoldTrial further integers, and not just one.
constexpr std::size_t kFewPaths = 3000;
constexpr std::uint64_t kBoldTrial = 3;
// No run has so many different integers, so a bound beyond this is one against overflow.
constexpr std::uint64_t kOutOfReach = 1'000'000;

using Order = std::vector<std::int64_t>;

NotDerivable too_many_at(const Code& code, const SourceLine& line) {
  return code.places->obstacle_at(
      line, fmt::format("the code counts the different integers in messages, or needs more than {} of them at once; "
                        "use an enumeration",
                        kMostWithFurther));
}

// A comparison that gets further with more integers.
struct Advance {
  SourceLine line;
  bool is_endless = false;  // no few integers get it to its bound
};

// Whether the code does the same with other integers in the same positions.
class Exchange final : public Scout {
 public:
  // `guest` takes the position of `host`, and `host` that of `guest` if it has one.
  Exchange(const Code& code, const Integers& listed, std::int64_t host, std::int64_t guest) {
    Order order(listed.begin(), listed.end());
    machines_.emplace_back(code, Coverage{order});
    for (std::int64_t& one : order) one = one == host ? guest : one == guest ? host : one;
    machines_.emplace_back(code, Coverage{order});
    run();
  }

  bool is_alike() const { return is_alike_; }

  // The outputs of one number are each other's images. Only the integers of messages differ in them.
  std::map<std::string, bool> outputs_led_by(std::int64_t last) const {
    std::map<std::string, bool> led;
    for (Item item = 0; item < machines_.front().vocabulary().outputs.size(); ++item) {
      const Order one = machines_.front().integers_in_output(item);
      const Order image = machines_.back().integers_in_output(item);
      const auto [own, other] = std::ranges::mismatch(one, image);
      if (own == one.end() || other == image.end()) continue;
      led[machines_.front().vocabulary().outputs[item]] = *own == last;
      led[machines_.back().vocabulary().outputs[item]] = *own != last;
    }
    return led;
  }

 private:
  bool is_over() const override { return !is_alike_; }
  std::vector<Path> paths_from(const State& state, const std::vector<Input>& inputs) override {
    // They differ at once if one of the two integers does not fit a field.
    is_alike_ = machines_.front().vocabulary().messages.size() == machines_.back().vocabulary().messages.size();
    if (!is_alike_) return {};
    std::vector<Path> found = paths_of(machines_.front(), state, inputs);
    is_alike_ = std::ranges::equal(found, paths_of(machines_.back(), state, inputs), are_alike);
    return found;
  }

  bool is_alike_ = true;
};

// How each comparison of the code can end. It goes on first where one got further, since it may not see every state.
class Outcomes final : public Scout, Observer {
 public:
  // The `trial` integers are among those listed, and are not taken for counts.
  Outcomes(const Code& code, const Integers& listed, Integers trial = {}) : code_(code), trial_(std::move(trial)) {
    machines_.emplace_back(code, Coverage{{listed.begin(), listed.end()}}, static_cast<Observer*>(this));
    run();
  }

  std::optional<Advance> advance_on(const Outcomes& fewer) const {
    if (!std::ranges::includes(fewer.met_by_counts_, met_by_counts_))
      return Advance{code_.places->of_word("Message"), true};
    // The search gives each timer and output any number of times, so no comparison shows that there are more of them.
    if (timers() > fewer.timers() && counts_repeats(Input::Kind::kTimer))
      return Advance{code_.places->of_word("on_timer"), true};
    if (most_emitted_ > fewer.most_emitted_ && counts_repeats(Input::Kind::kOutput))
      return Advance{code_.places->of_word("observe"), true};
    std::optional<Advance> found;
    for (const auto& [bound, now] : bounds_) {
      const auto known = fewer.bounds_.find(bound);
      if (known == fewer.bounds_.end()) continue;
      const Site& before = known->second;
      // A count has had several values on one side of its bound, unlike a flag in a container.
      const bool passes = before.signs.size() == 2 && before.distance == 0 && now.signs.size() == 3;
      const bool nears = before.signs.size() == 1 && before.farthest > before.distance && now.is_nearer_than(before);
      if ((!passes && !nears) || is_growing(bound, fewer)) continue;
      if (auto line = code_.places->of_comparison(now.stack)) found = {*line, now.is_endless_after(before)};
      if (found && found->is_endless) return found;
    }
    for (const auto& [site, now] : sites_) {
      const auto known = fewer.sites_.find(site);
      const Site before = known == fewer.sites_.end() ? Site() : known->second;
      const bool comes_nearer = now.signs.size() == 1 && now.is_nearer_than(before);
      if (!comes_nearer && std::ranges::includes(before.signs, now.signs)) continue;
      const bool is_endless = comes_nearer && now.is_endless_after(before);
      if (auto line = code_.places->of_stack({&site, 1}); line && (is_endless || !found))
        return Advance{*line, is_endless};
    }
    return found;
  }

  const Conduct& conduct() const { return conduct_; }
  const SpareTables& tables() const { return tables_; }

  // Whether the code's own comparison gets a new number that does not come nearer, as that of `size % 9 == 0` does.
  bool counts_beyond(const Outcomes& fewer) const {
    return std::ranges::any_of(bounds_, [&](const auto& entry) {
      const auto& [bound, now] = entry;
      const auto known = fewer.bounds_.find(bound);
      if (known == fewer.bounds_.end() || now.distance == 0 || now.farthest <= known->second.farthest) return false;
      void* const site = std::get<0>(bound);
      return !is_growing(bound, fewer) && (site == nullptr || code_.places->of_stack({&site, 1}));
    });
  }

 private:
  struct Site {
    std::set<int> signs;  // of the difference of its operands
    std::uint64_t distance = std::numeric_limits<std::uint64_t>::max();
    std::uint64_t farthest = 0;
    std::vector<void*> stack;  // of a Bound, at which it last got further

    // Returns whether it has got further.
    bool add(std::uint64_t left, std::uint64_t right) {
      const std::uint64_t apart = std::max(left, right) - std::min(left, right);
      const bool is_further = signs.insert(left < right ? -1 : left > right ? 1 : 0).second || apart < distance;
      distance = std::min(distance, apart);
      farthest = std::max(farthest, apart);
      return is_further;
    }
    bool is_nearer_than(const Site& before) const {
      return distance < before.distance && before.distance < kOutOfReach;
    }
    bool is_endless_after(const Site& before) const {
      return is_nearer_than(before) && distance / (before.distance - distance) >= kMostWithFurther;
    }
  };
  // A site, whether its left operand is meant, and that operand. One site may serve many, as that of std::min does.
  using Bound = std::tuple<void*, bool, std::uint64_t>;

  // What counts up further with more integers, as the end of a loop over them does, is no bound.
  bool is_growing(Bound bound, const Outcomes& fewer) const {
    while (fewer.bounds_.contains(bound)) ++std::get<2>(bound);
    return bounds_.contains(bound);
  }

  // Or one of them with a small constant added.
  bool is_on_trial(std::uint64_t operand, unsigned bytes) const {
    const std::uint64_t mask = ~std::uint64_t{0} >> (64 - 8 * bytes);
    return std::ranges::any_of(trial_, [&](std::int64_t integer) {
      const auto bits = static_cast<std::uint64_t>(integer);
      const std::uint64_t margin = bits < Gap::kStride ? 0 : Gap::kStride / 4;
      return ((operand - bits + margin) & mask) <= 2 * margin;
    });
  }

  void see(const Operands& operands) override {
    const auto& [left, right, bytes, address] = operands;
    if (bytes == 0) {
      is_promising_ |= met_by_counts_.insert(left).second;
      return;
    }
    if (trial_.empty()) conduct_.add(operands);
    if (address != nullptr) is_promising_ |= sites_[address].add(left, right);
    for (const bool is_left : {false, true}) {
      if (is_on_trial(is_left ? right : left, bytes)) continue;
      Site& site = bounds_[{address, is_left, is_left ? left : right}];
      if (!site.add(left, right)) continue;
      is_promising_ = true;
      site.stack = present_stack();
      if (address != nullptr) site.stack.erase(site.stack.begin(), std::ranges::find(site.stack, address));
    }
  }
  bool is_over() const override { return false; }
  std::vector<Path> paths_from(const State& state, const std::vector<Input>& inputs) override {
    std::vector<Path> found = paths_of(machines_.front(), state, inputs);
    if (const auto value = machines_.front().state_of(std::get<1>(state)); value && trial_.empty())
      tables_.note(*value, machines_.front().integers().size());
    const std::ptrdiff_t before = emitted_[state];
    for (const Path& path : found) {
      if (trial_.empty()) conduct_.add(path);
      const State next{std::get<0>(state), path.control, path.own};
      if (path.ending != Path::Ending::kReturns) continue;
      const std::ptrdiff_t emitted = before + std::ranges::count(path.effects, Effect::Kind::kEmit, &Effect::kind);
      emitted_.emplace(next, emitted);
      most_emitted_ = std::max(most_emitted_, emitted);
      if (next != state && (path.input.kind == Input::Kind::kTimer || path.input.kind == Input::Kind::kOutput))
        moves_[path.input].emplace(state, next);
    }
    return found;
  }
  void forget_states() override {
    emitted_.clear();
    moves_.clear();
  }

  std::size_t timers() const { return machines_.front().vocabulary().timers.size(); }

  // Whether some such input changes the state three times in a row. A gap has enough integers for two.
  bool counts_repeats(Input::Kind kind) const {
    for (const auto& [input, moves] : moves_) {
      std::set<State> targets;
      for (const auto& move : moves) targets.insert(move.second);
      for (const auto& [state, next] : moves)
        if (input.kind == kind && targets.contains(state) && moves.contains(next)) return true;
    }
    return false;
  }

  const Code& code_;
  Integers trial_;
  Conduct conduct_;     // only without a trial
  SpareTables tables_;  // likewise
  std::map<void*, Site> sites_;
  std::map<Bound, Site> bounds_;
  std::set<std::uint64_t> met_by_counts_;
  std::map<State, std::ptrdiff_t> emitted_;  // on the first way there
  std::ptrdiff_t most_emitted_ = 0;
  std::map<Input, std::multimap<State, State>> moves_;  // by timers and outputs
};

// They lie far from the start, so that they are not taken for counts, and apart, so that a comparison of two of them
// does not seem to come nearer.
Integers far_ones(const Gap& gap, std::uint64_t count) {
  Integers found;
  for (std::uint64_t index = 0; index < std::min(count, gap.span() + 1); ++index)
    found.insert(gap.at(gap.span() > count * Gap::kStride ? (index + 1) * Gap::kStride - 1 : gap.span() - index));
  return found;
}

class Chooser {
 public:
  Chooser(const Code& code, Integers listed) : code_(code), listed_(std::move(listed)) {}

  // Unless the code treats a listed integer exactly like it.
  void add_one(const Gap& gap) {
    if (!has_more(gap)) return;
    const auto serves = [&](std::int64_t one) {
      return !gap.contains(one) && Exchange(code_, listed_, one, gap.at(taken(gap))).is_alike();
    };
    if (std::ranges::none_of(listed_, serves)) add_next(gap, code_.places->of_word("Message"));
  }

  void add_those_told_apart(const Gap& gap) {
    while (has_more(gap)) {
      if (!outcomes_) outcomes_.emplace(code_, listed_);
      const std::optional<Advance> advance = advance_with_more(gap);
      if (!advance) return;
      if (advance->is_endless && gap.span() >= kMostWithFurther) throw too_many_at(code_, advance->line);
      add_next(gap, advance->line);
    }
  }

  // Returns what the code has done in the procession.
  Conduct add_until_one_is_dropped(const Gap& gap) {
    if (!has_more(gap)) return {};
    ProcessionResult procession = hold_procession(code_, listed_, gap.after(taken(gap)));
    while (listed_.size() <= procession.capacity && has_more(gap)) add_next(gap, code_.places->of_word("State"));
    may_need_more_ = may_need_more_ || procession.is_cut_short;
    return std::move(procession.conduct);
  }

  void refuse_hidden_count(const Gap& gap, const Conduct& conduct) {
    if (!has_more(gap)) return;
    if (!outcomes_) outcomes_.emplace(code_, listed_);
    const std::optional<SourceLine> line = conduct.first_beyond(outcomes_->conduct(), *code_.places);
    if (line && outcomes_->is_whole()) throw too_many_at(code_, *line);
    // A table may fill in a way that no procession takes.
    if (outcomes_->tables().has_set_of(gap.at(taken(gap) - 1)))
      throw too_many_at(code_, code_.places->of_word("State"));
    may_need_more_ = may_need_more_ || line || !outcomes_->tables().empty();
  }

  void find_twins(const Gap& gap) {
    if (!has_more(gap)) return;
    const std::int64_t last = gap.at(taken(gap) - 1);
    lasts_.insert(last);
    for (const std::int64_t first : listed_) {
      if (first == last || paired_.contains(last)) continue;
      const Exchange exchange(code_, listed_, first, last);
      if (!exchange.is_alike()) continue;
      // The renaming drops runs, so it must be seen to hold in every state.
      if (!exchange.is_whole() || code_.facts->is_uniform) break;
      // Otherwise the last of the other pair stands for this gap too.
      if (paired_.insert(first).second) twins_.push_back({first, last, exchange.outputs_led_by(last)});
      paired_.insert(last);
    }
    may_need_more_ = may_need_more_ || !paired_.contains(last);
  }

  Coverage coverage() && { return {{listed_.begin(), listed_.end()}, std::move(twins_), may_need_more_, lasts_}; }

 private:
  std::uint64_t taken(const Gap& gap) const { return gap.members_in(listed_); }
  bool has_more(const Gap& gap) const { return taken(gap) <= gap.span(); }

  void add_next(const Gap& gap, const SourceLine& line) {
    if (listed_.size() >= kMostWithFurther) throw too_many_at(code_, line);
    listed_.insert(gap.at(taken(gap)));
    outcomes_.reset();
  }

  std::optional<Advance> advance_with_more(const Gap& gap) {
    for (const std::uint64_t further : {std::uint64_t{1}, kBoldTrial}) try {
        const Integers trial = far_ones(gap.after(taken(gap)), further);
        Integers more = listed_;
        more.insert(trial.begin(), trial.end());
        const Outcomes outcomes(code_, more, trial);
        if (auto advance = outcomes.advance_on(*outcomes_)) return advance;
        may_need_more_ = may_need_more_ || (further == 1 && !outcomes.is_whole()) || outcomes.counts_beyond(*outcomes_);
        if (outcomes.paths_seen() > kFewPaths) break;
      } catch (const NotDerivable&) {  // so many integers make too many messages or paths
        may_need_more_ = may_need_more_ || further == 1;
        break;
      }
    return std::nullopt;
  }

  const Code& code_;
  Integers listed_;
  std::optional<Outcomes> outcomes_;  // with those
  Integers lasts_;
  Integers paired_;
  std::vector<Twins> twins_;
  bool may_need_more_ = false;
};

}  // namespace

Coverage with_further_integers(const Code& code, Integers listed, const OpenGaps& gaps) {
  Chooser chooser(code, std::move(listed));
  for (const Gap& gap : gaps.unlisted) chooser.add_one(gap);
  for (const Gap& gap : gaps.compared) chooser.add_one(gap);
  std::map<Gap, Conduct> conducts;
  for (const Gap& gap : gaps.compared) conducts[gap] = chooser.add_until_one_is_dropped(gap);
  for (const Gap& gap : gaps.compared) chooser.add_those_told_apart(gap);
  for (const Gap& gap : gaps.indexes) chooser.add_those_told_apart(gap);
  for (const auto& [gap, conduct] : conducts) chooser.refuse_hidden_count(gap, conduct);
  for (const Gap& gap : gaps.compared) chooser.find_twins(gap);
  return std::move(chooser).coverage();
}

}  // namespace parley::derive::cpp
