#include "checker/derive/cpp/scout.hpp"

#include <algorithm>

#include "checker/derive/process.hpp"

namespace parley::derive::cpp {
namespace {

// Of one pass. It is a test before the proof, and should cost less than that.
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
    forget_states();
    seen_.clear();
    own_inputs_.clear();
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
    if (path.ending != Path::Ending::kReturns || path.input.kind == Input::Kind::kProperty) continue;
    reach({std::get<0>(state), path.control, path.own});
    note_own_inputs(path);
  }
}

void Scout::reach(const State& state) {
  if (seen_.insert(state).second) open_.insert(is_promising_ ? open_.begin() : open_.end(), state);
}

void Scout::note_own_inputs(const Path& path) {
  for (const Effect& effect : path.effects) {
    const bool is_timer = effect.kind == Effect::Kind::kSetTimer;
    if (!is_timer && (effect.kind != Effect::Kind::kSend || effect.to != kSelf)) continue;
    const Input input{is_timer ? Input::Kind::kTimer : Input::Kind::kMessage, effect.item};
    if (std::ranges::count(own_inputs_, input) == 0) own_inputs_.push_back(input);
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
  std::map<State, std::ptrdiff_t> tried;  // how many of the own inputs
  while (!open_.empty()) {
    const State state = take_next();
    const auto [entry, is_new] = tried.try_emplace(state);
    std::vector<Input> inputs(own_inputs_.begin() + entry->second, own_inputs_.end());
    entry->second = std::ssize(own_inputs_);
    for (const Who origin : names)
      if (is_new && (origin == kAnonymous || origin != std::get<0>(state)))
        add_inputs(Input::Kind::kMessage, words.messages.size(), inputs, origin);
    expand(state, inputs);
    if (!open_.empty()) continue;
    for (const auto& [earlier, count] : tried)
      if (count < std::ssize(own_inputs_)) open_.push_back(earlier);
  }
}

// Any process may be the next to emit, so each control is tried with each record.
void Scout::search_monitor(const Vocabulary& words) {
  paths_ = 0;
  std::set<Item> controls;
  std::set<std::pair<Who, Record>> records{{kAnonymous, words.correct}};
  for (const Who name : words.names) records.emplace(name, words.correct);
  for (const auto& first : std::set(records))
    if (words.is_uniform) records.emplace(first.first, Record());
  expand({kAnonymous, 0, words.correct}, {{Input::Kind::kMonitorStart}});
  while (!open_.empty()) {
    const State state = take_next();
    const auto& [name, control, own] = state;
    std::vector<Input> inputs;
    add_inputs(Input::Kind::kOutput, words.outputs.size(), inputs);
    if (controls.insert(control).second) {
      add_inputs(Input::Kind::kProperty, words.properties.size(), inputs);
      for (const auto& [who, record] : records) reach({who, control, record});
    }
    if (records.emplace(name, own).second)
      for (const Item other : controls) reach({name, other, own});
    expand(state, inputs);
  }
}

}  // namespace parley::derive::cpp
