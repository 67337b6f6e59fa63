#include "checker/explore/walk.hpp"

#include <array>
#include <utility>

#include "checker/explore/keyed_system.hpp"
#include "support/check.hpp"

namespace parley::explore {

namespace {

// A system from one of its states on, with one property: that the way which is looked for does not exist. So the search
// ends at the first such way, whatever kind the property has.
class Onwards final : public KeyedSystem {
 public:
  // `first`: the states to begin in; `property` is one of `whole`.
  Onwards(System& whole, const StateList& first, std::size_t property)
      : whole_(whole), first_(first), property_(property), kind_(whole.properties()[property].kind) {
    if (is_liveness(kind_)) info_[0].kind = kind_;
  }

  std::size_t width() const override { return whole_.width(); }
  std::size_t key_width() const override { return key_width_of(whole_); }
  std::span<const PropertyInfo> properties() const override { return info_; }
  void initial(StateList& out) override {
    for (std::size_t at = 0; at < first_.size(); ++at) out.append(first_[at]);
  }
  Ending expand(const std::uint32_t* state, StateList& out) override { return whole_.expand(state, out); }
  bool try_expand(const std::uint32_t* state, StateList& out, Ending& ending) const override {
    return whole_.try_expand(state, out, ending);
  }
  void expand_fairly(const std::uint32_t* state, StateList& out, Fairness& fairness) override {
    whole_.expand_fairly(state, out, fairness);
  }
  std::uint32_t losses(const std::uint32_t* state) const override { return whole_.losses(state); }
  Judgement judge(const std::uint32_t* state) const override {
    const Judgement all = whole_.judge(state);
    return {kind_ == PropertyKind::kSometimes ? only(all.witnessed) : only(all.broken), {}};
  }
  PropertySet unfulfilled(const std::uint32_t* state) const override { return only(whole_.unfulfilled(state)); }
  std::size_t table_bytes() const override { return whole_.table_bytes(); }

 private:
  PropertySet only(PropertySet all) const { return all.contains(property_) ? PropertySet::of(0) : PropertySet{}; }

  System& whole_;
  const StateList& first_;
  std::size_t property_;
  PropertyKind kind_;
  std::array<PropertyInfo, 1> info_{PropertyInfo{"no_way", PropertyKind::kAlways, "there is no such way"}};
};

// The state after `path`, alone; before the first step all initial states.
StateList states_after(System& system, const Path& path) {
  StateList out(system.width());
  system.initial(out);
  for (std::size_t at = 0; at < path.size(); ++at) {
    check(path[at] < out.size(), "a way is looked for from a state of the system");
    const std::vector<std::uint32_t> state(out[path[at]], out[path[at]] + out.width());
    out.clear();
    if (at + 1 == path.size()) {
      out.append(state.data());
    } else {
      system.expand(state.data(), out);
    }
  }
  return out;
}

}  // namespace

FoundWay find_way(System& system, const Path& path, std::size_t property, const Limits& limits) {
  const StateList first = states_after(system, path);
  Onwards onwards(system, first, property);
  const SearchResult found = search(onwards, Engine::kBreadthFirst, limits);
  FoundWay way{found.outcome, std::nullopt};
  if (!found.paths[0]) return way;
  way.path = path;
  way.path->insert(way.path->end(), found.paths[0]->begin() + (path.empty() ? 0 : 1), found.paths[0]->end());
  return way;
}

}  // namespace parley::explore
