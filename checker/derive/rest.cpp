#include "checker/derive/rest.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "checker/derive/endless_steps.hpp"

namespace parley::derive {
namespace {

class RestFinder {
 public:
  RestFinder(const Process& process, const Rules& rules, const Vocabulary& words, Arithmetic& arithmetic)
      : process_(process), rules_(rules), words_(words), arithmetic_(arithmetic), into_(process.locations.size()) {
    for (const Transition& transition : process.transitions)
      if (transition.source != transition.target && rules.reachable.contains(transition.source))
        into_[transition.target].emplace(transition.source, transition.path.get());
  }

  Rest run(const Limits& limits) {
    if (process_.leaves_bounds) throw NotDerivable("progress is not proved if a process can leave within_bounds");
    for (const std::size_t here : rules_.reachable) {
      if (limits.reached()) throw NotDerivable("stopped while the automaton was derived");
      const Location& location = process_.locations[here];
      if (location.role.may_crash || location.stage == Location::Stage::kStuck) continue;
      const Locations past = past_of(here);
      made_.conditions[here] = can_stay(here) ? condition_of(here, past) : std::nullopt;
    }
    return std::move(made_);
  }

 private:
  // With `here` itself.
  Locations past_of(std::size_t here) const {
    Locations past{here};
    for (std::vector<std::size_t> open{here}; !open.empty();) {
      const std::size_t later = open.back();
      open.pop_back();
      for (const auto& [source, path] : into_[later]) {
        if (source == here)
          throw NotDerivable(fmt::format("{}:{}: progress is not proved if a process can return to an earlier state",
                                         path->place.file, path->place.line));
        if (past.insert(source).second) open.push_back(source);
      }
    }
    return past;
  }

  // A timer that is set again and again may never fire.
  bool may_be_put_off(std::size_t here, const Input& due) const {
    return due.kind == Input::Kind::kTimer && std::ranges::any_of(endless_, [&](const Transition* one) {
             return one->source == here && has_effect(*one->path, Effect::Kind::kSetTimer, due.item);
           });
  }

  bool can_stay(std::size_t here) const {
    const Location& location = process_.locations[here];
    return location.stage == Location::Stage::kRunning && std::ranges::all_of(location.pending, [&](const Input& due) {
             return may_be_put_off(here, due) || std::ranges::any_of(process_.transitions, [&](const Transition& one) {
                      return one.source == here && one.target == here && one.path->input == due;
                    });
           });
  }

  // The running correct processes of which `is_one` is true, with `here` if a second process can be there.
  Locations peers(std::size_t here, FunctionRef<bool(Who, const Items&, const Items&)> is_one) const {
    const Who receiver = process_.locations[here].role.name;
    Locations found;
    for (const std::size_t index : rules_.reachable) {
      const Location& peer = process_.locations[index];
      if (peer.stage != Location::Stage::kRunning || peer.role.may_crash) continue;
      if (peer.role.name == receiver && receiver != kAnonymous) continue;
      if (is_one(peer.role.name, may_reach(words_, peer, receiver), addressed_to(peer, receiver))) found.insert(index);
    }
    return found;
  }

  std::optional<Constraints> condition_of(std::size_t here, const Locations& past) {
    std::map<Who, Records> records = records_of(
        process_, [&](const Transition& one) { return past.contains(one.target) && past.contains(one.source); });
    Constraints rows = process_.invariants[here];
    for (const CounterGroup& group : groups_) {
      const Locations counted = peers(here, [&](Who name, const Items& sent, const Items& arrived) {
        return records[name].must_match(group.pattern, sent, arrived);
      });
      Sum surplus = variable_of(counted, made_.totals, kFirstTotal, -1);
      for (const Variable counter : group.counters) surplus[counter] = 1;
      const int own = matches(process_.locations[here].own, group.pattern) ? 1 : 0;
      rows.insert(at_least_zero(surplus, (counted.contains(here) ? 1 : 0) - own));
    }
    const Locations unheard = peers(here, [&](Who name, const Items& sent, const Items& arrived) {
      return !records[name].can_have_handled(sent, arrived);
    });
    rows.insert(at_least_zero(variable_of(unheard, made_.totals, kFirstTotal, -1), unheard.contains(here) ? 1 : 0));
    return without_counters(rows, rules_.assumptions, words_, arithmetic_);
  }

  const Process& process_;
  const Rules& rules_;
  const Vocabulary& words_;
  Arithmetic& arithmetic_;
  std::vector<std::map<std::size_t, const Path*>> into_;  // by target and source
  std::vector<CounterGroup> groups_ = counter_groups(words_);
  std::vector<const Transition*> endless_ = endless_steps(process_, words_.is_byzantine);
  Rest made_;
};

}  // namespace

Rest derive_rest(const Process& process, const Rules& rules, const Vocabulary& vocabulary, Arithmetic& arithmetic,
                 const Limits& limits) {
  return RestFinder(process, rules, vocabulary, arithmetic).run(limits);
}

}  // namespace parley::derive
