#include "checker/derive/cpp/scout.hpp"

#include <algorithm>

#include "checker/derive/process.hpp"

namespace parley::derive::cpp {
namespace {

// Of one pass, which has no deadline and so must be short.
constexpr std::size_t kMostScoutedPaths = 50'000;
// Each pass may teach the next one names and entries of tallies.
constexpr int kMostPasses = 8;

void add_inputs(Input::Kind kind, std::size_t items, std::vector<Input>& inputs, Who origin = kSelf) {
  for (Item item = 0; item < items; ++item) inputs.push_back({kind, item, origin});
}

}  // namespace

bool are_alike(const Path& one, const Path& other) {
  const auto parts = [](const Path& path) { return std::tie(path.before, path.after, path.condition, path.draws); };
  return parts(one) == parts(other) && have_same_outcome(one, other);
}

void Scout::run() {
  const Vocabulary& words = machines_.front().vocabulary();
  for (int pass = 0; pass < kMostPasses && (pass == 0 || words.is_stale) && !is_over(); ++pass) {
    for (Machine& machine : machines_) machine.begin();
    seen_.clear();
    paths_seen_ = 0;
    is_whole_ = true;
    search_process(words);
    search_monitor(words);
  }
  is_whole_ = is_whole_ && !words.is_stale;
}

std::vector<Path> Scout::paths_of(Machine& machine, const State& state, const std::vector<Input>& inputs) {
  const auto& [name, control, own] = state;
  return machine.paths(name, control, own, inputs, [&](const Constraints& condition) {
    return arithmetic_.is_feasible(joined(facts_of(machine.vocabulary()), condition));
  });
}

void Scout::expand(const State& state, const std::vector<Input>& inputs) {
  is_whole_ = is_whole_ && paths_ <= kMostScoutedPaths;
  if (paths_ > kMostScoutedPaths || is_over()) return;
  is_promising_ = false;
  for (const Path& path : paths_from(state, inputs)) {
    ++paths_;
    ++paths_seen_;
    const bool moves = path.ending == Path::Ending::kReturns && path.input.kind != Input::Kind::kProperty;
    if (const State next{std::get<0>(state), path.control, path.own}; moves && seen_.insert(next).second)
      open_.insert(is_promising_ ? open_.begin() : open_.end(), next);
  }
}

Scout::State Scout::take_next() {
  State next = std::move(open_.front());
  open_.pop_front();
  return next;
}

void Scout::search_process(const Vocabulary& words) {
  std::vector<Who> names = words.names;
  names.push_back(kAnonymous);
  paths_ = 0;
  for (const Who name : names) expand({name, 0, {}}, {{Input::Kind::kStart}});
  while (!open_.empty()) {
    const State state = take_next();
    std::vector<Input> inputs;
    add_inputs(Input::Kind::kTimer, words.timers.size(), inputs);
    for (const Who origin : names)
      if (origin == kAnonymous || origin != std::get<0>(state))
        add_inputs(Input::Kind::kMessage, words.messages.size(), inputs, origin);
    expand(state, inputs);
  }
}

void Scout::search_monitor(const Vocabulary& words) {
  paths_ = 0;
  expand({kAnonymous, 0, words.correct}, {{Input::Kind::kMonitorStart}});
  while (!open_.empty()) {
    std::vector<Input> inputs;
    add_inputs(Input::Kind::kOutput, words.outputs.size(), inputs);
    add_inputs(Input::Kind::kProperty, words.properties.size(), inputs);
    expand(take_next(), inputs);
  }
}

}  // namespace parley::derive::cpp
