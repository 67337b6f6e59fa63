#include "checker/derive/cpp/procession.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace parley::derive::cpp {
namespace {

// With two kinds of message, these are about as many as a machine takes. With more kinds, fewer are tried.
constexpr std::uint64_t kLongestProcession = 96;
// Fewer are no more than a search with further integers has.
constexpr std::uint64_t kShortestProcession = 4;
// A procession begins in the first state that lets its integers in. So many are tried.
constexpr std::size_t kMostBeginnings = 64;
// A loop over the tallies may double the paths of each step.
constexpr std::size_t kMostPathsOfStep = 32;

// The search itself has only the listed integers, and looks for states in which a procession can begin.
class Procession final : public Scout, Observer {
 public:
  // Throws NotDerivable if they make too many messages.
  Procession(const Code& code, const Integers& listed, const Gap& rest, std::uint64_t length)
      : listed_(listed), rest_(rest), turns_(length) {
    std::vector integers(std::from_range, listed);
    for (std::uint64_t turn = 0; turn < length; ++turn) integers.push_back(rest.at(turn));
    machines_.emplace_back(code, Coverage{std::move(integers)}, static_cast<Observer*>(this)).begin();
  }

  ProcessionResult result;

 private:
  // The messages are numbered anew too.
  void forget_states() override {
    const Machine& machine = machines_.front();
    std::map<std::int64_t, std::vector<Item>> by_integer;
    listed_messages_.clear();
    for (Item item = 0; item < machine.vocabulary().messages.size(); ++item) {
      Integers further(std::from_range, machine.integers_in_message(item));
      std::erase_if(further, [&](std::int64_t one) { return listed_.contains(one); });
      if (further.empty()) listed_messages_.insert(item);
      if (further.size() == 1) by_integer[*further.begin()].push_back(item);
    }
    for (std::uint64_t turn = 0; turn < turns_.size(); ++turn) turns_[turn] = std::move(by_integer[rest_.at(turn)]);
  }

  void see(const Operands& operands) override {
    if (is_marching_) result.conduct.add(operands);
  }
  bool is_over() const override { return beginnings_ >= kMostBeginnings; }

  std::vector<Path> paths_from(const State& state, const std::vector<Input>& inputs) override {
    if (!inputs.empty() && inputs.front().kind == Input::Kind::kMonitorStart) return {};
    std::vector<Input> with_listed;
    std::set<Who> origins;
    for (const Input& input : inputs) {
      const bool is_from_other = input.kind == Input::Kind::kMessage && input.origin != kSelf;
      if (is_from_other) origins.insert(input.origin);
      if (!is_from_other || listed_messages_.contains(input.item)) with_listed.push_back(input);
    }
    ++beginnings_;
    for (const Who origin : origins)
      for (std::size_t form = 0; form < turns_.front().size(); ++form)
        if (const std::tuple key{std::get<0>(state), origin, form}; !done_.contains(key) && march(state, origin, form))
          done_.insert(key);
    return paths_of(machines_.front(), state, with_listed);
  }

  // One form of message, with each integer in turn. Returns whether the process has taken in more than the first.
  bool march(State state, Who origin, std::size_t form) {
    is_marching_ = true;
    std::size_t taken = 0;
    std::size_t held = held_in(state);
    for (const std::vector<Item>& messages : turns_) {
      if (form >= messages.size()) break;
      std::vector<Path> paths = paths_of(machines_.front(), state, {{Input::Kind::kMessage, messages[form], origin}});
      for (const Path& path : paths) result.conduct.add(path);
      if (paths.size() > kMostPathsOfStep) {
        result.is_cut_short = true;
        break;
      }
      std::erase_if(paths, [&](const Path& path) {
        return path.ending != Path::Ending::kReturns || path.control == std::get<1>(state);
      });
      if (!paths.empty()) {
        // After an effect, such as a decision, a process may listen no more.
        const Path& next = *std::ranges::min_element(paths, {}, [](const Path& path) { return path.effects.size(); });
        state = {std::get<0>(state), next.control, next.own};
      }
      const std::size_t before = std::exchange(held, held_in(state));
      if (held <= before) result.capacity = std::max(result.capacity, before);
      if (paths.empty()) break;
      ++taken;
    }
    is_marching_ = false;
    return taken > 1;
  }

  std::size_t held_in(const State& state) const {
    const std::optional<reflect::ConstRef> value = machines_.front().state_of(std::get<1>(state));
    if (!value) return 0;
    Integers held(std::from_range, integers_in(*value));
    std::erase_if(held, [&](std::int64_t one) { return !rest_.contains(one); });
    return held.size();
  }

  const Integers& listed_;
  Gap rest_;
  std::vector<std::vector<Item>> turns_;  // the messages with each integer, in one order of their forms
  std::set<Item> listed_messages_;
  std::set<std::tuple<Who, Who, std::size_t>> done_;  // by receiver, origin and form
  std::size_t beginnings_ = 0;
  bool is_marching_ = false;
};

}  // namespace

void Conduct::add(const Operands& operands) {
  const auto& [left, right, bytes, site] = operands;
  if (site != nullptr) signs_.emplace(site, left < right ? -1 : left > right ? 1 : 0);
}

void Conduct::add(const Path& path) {
  deeds_.emplace(path.place, path.ending,
                 std::set(std::from_range, std::views::transform(path.effects, &Effect::kind)));
}

std::optional<SourceLine> Conduct::first_beyond(const Conduct& known, Places& places) const {
  for (const auto& sign : signs_)
    if (auto line = known.signs_.contains(sign) ? std::nullopt : places.of_stack({&sign.first, 1})) return line;
  for (const auto& deed : deeds_)
    if (!known.deeds_.contains(deed)) return std::get<SourceLine>(deed);
  return std::nullopt;
}

ProcessionResult hold_procession(const Code& code, const Integers& listed, const Gap& rest) {
  for (std::uint64_t length = std::min(kLongestProcession - 1, rest.span()) + 1; length >= kShortestProcession;
       length -= length / 4) {
    std::optional<Procession> procession;
    try {
      procession.emplace(code, listed, rest, length).run();
    } catch (const NotDerivable&) {  // before its search, of too many messages; else of too many paths
      if (!procession) continue;
      procession->result.is_cut_short = true;
    }
    return std::move(procession->result);
  }
  return {.is_cut_short = rest.span() >= kShortestProcession};
}

}  // namespace parley::derive::cpp
