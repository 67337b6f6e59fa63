// Breadth-first search of a study's abstract model, by the explorer's engine (checker/explore/search.hpp).
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <span>
#include <type_traits>
#include <vector>

#include "checker/explore/search.hpp"
#include "protocols/core/study.hpp"
#include "support/check.hpp"
#include "support/function_ref.hpp"

namespace parley::studies {

template <class Key>
struct StateSearch {
  explore::Outcome outcome = explore::Outcome::kStopped;
  std::uint64_t states = 0;
  std::vector<Key> run;  // a shortest run from the initial state to a target, or empty if none was found
};

// A model whose states are packed into a Key. It is searched on one thread, so its callbacks may keep counts.
template <class Key>
class PackedModel final : public explore::System {
  static_assert(std::has_unique_object_representations_v<Key> && sizeof(Key) % sizeof(std::uint32_t) == 0);

 public:
  // Appends the successors of a state, always in the same order.
  using Expand = FunctionRef<void(const Key&, std::vector<Key>&)>;
  // Called once for each state reached.
  using IsTarget = FunctionRef<bool(const Key&)>;

  PackedModel(const Key& initial, Expand expand, IsTarget is_target)
      : initial_(initial), expand_(expand), is_target_(is_target) {}

  std::size_t width() const override { return kWidth; }
  std::span<const PropertyInfo> properties() const override { return kProperties; }
  void initial(explore::StateList& out) override { append(initial_, out); }

  explore::Ending expand(const std::uint32_t* state, explore::StateList& out) override {
    for (const Key& next : successors(key_of(state))) append(next, out);
    return successors_.empty() ? explore::Ending::kEnd : explore::Ending::kNone;
  }
  bool try_expand(const std::uint32_t* /*state*/, explore::StateList& /*out*/,
                  explore::Ending& /*ending*/) const override {
    return false;
  }
  void expand_fairly(const std::uint32_t* /*state*/, explore::StateList& /*out*/,
                     explore::Fairness& /*fairness*/) override {
    check(false, "a packed model has no liveness properties");
  }

  explore::Judgement judge(const std::uint32_t* state) const override {
    return {is_target_(key_of(state)) ? PropertySet::of(0) : PropertySet{}, {}};
  }
  PropertySet unfulfilled(const std::uint32_t* /*state*/) const override { return {}; }
  std::size_t table_bytes() const override { return 0; }

  std::vector<Key> follow(const explore::Path& path) {
    std::vector<Key> run{initial_};
    for (const std::uint32_t ordinal : std::span(path).subspan(1)) run.push_back(successors(run.back())[ordinal]);
    return run;
  }

 private:
  static constexpr std::size_t kWidth = sizeof(Key) / sizeof(std::uint32_t);
  static constexpr std::array kProperties{PropertyInfo{"unreached", PropertyKind::kAlways, "no target is reached"}};

  static Key key_of(const std::uint32_t* words) {
    Key key{};
    std::memcpy(&key, words, sizeof key);
    return key;
  }
  static void append(const Key& key, explore::StateList& out) {
    std::array<std::uint32_t, kWidth> words{};
    std::memcpy(words.data(), &key, sizeof key);
    out.append(words.data());
  }
  const std::vector<Key>& successors(const Key& key) {
    successors_.clear();
    expand_(key, successors_);
    std::erase(successors_, key);
    return successors_;
  }

  Key initial_;
  Expand expand_;
  IsTarget is_target_;
  std::vector<Key> successors_;
};

// Stops at the first target, soon after `max_states` states (0: no limit), or when the study is stopped.
template <class Key>
StateSearch<Key> search_states(const Key& initial, typename PackedModel<Key>::Expand expand,
                               typename PackedModel<Key>::IsTarget is_target, std::uint64_t max_states,
                               const StudyConditions& conditions) {
  if (conditions.is_stopped()) return {};
  PackedModel<Key> model(initial, expand, is_target);
  explore::Limits limits;
  limits.max_states = max_states == 0 ? 0 : max_states + 1;
  limits.stop = conditions.stop;
  const explore::SearchResult found = explore::search(model, explore::Engine::kBreadthFirst, limits);
  return {found.outcome, found.states, found.paths[0] ? model.follow(*found.paths[0]) : std::vector<Key>{}};
}

}  // namespace parley::studies
