#include "explain/code/slice.hpp"

#include <fmt/format.h>

namespace parley::explain {
namespace {

// The strength that remains after one dependence.
constexpr double kThroughRule = 0.9;
constexpr double kThroughCaller = 0.8;
constexpr double kThroughResult = 0.64;
constexpr double kThroughMessage = 0.64;
constexpr double kThroughField = 0.4;
constexpr double kWeakestClue = 0.1;
constexpr std::size_t kMostVisits = 300;

void add_weakened(Clues found, double factor, Clues& all) {
  for (Clue& clue : found) {
    clue.strength = factor;
    all.push_back(std::move(clue));
  }
}

Clues dependences_of(const RunCode& code, std::size_t function, std::size_t at) {
  const std::string& name = code.source(function).name;
  const RecordedStep& step = code.step(at);
  Clues found;
  for (const auto& [other, lines] : code.path(at)) {
    if (code.calls(other, function))
      found.push_back({other, at, 0, "calls " + name + ", on which the violation depends", kThroughCaller});
    if (code.calls(function, other) && !code.words(other).head.contains("void"))
      found.push_back({other, at, 0, "returns a result to " + name + ", on which the violation depends",
                       code.is_rule(other) ? kThroughRule : kThroughResult});
  }
  const std::string used = fmt::format(", which {} may use in step {}", name, at);
  for (const FieldId field : code.uses(function)) {
    if (step.changed.contains(field)) add_weakened(code.writers(at, field, used), kThroughField, found);
    if (const std::optional<std::size_t> earlier = code.record().last_change(at, field))
      add_weakened(code.writers(*earlier, field, used), kThroughField, found);
  }
  if (step.sent_at && code.words(function).head.contains(step.event))
    add_weakened(code.makers(*step.sent_at, step.event, "sends", used), kThroughMessage, found);
  return found;
}

}  // namespace

Clues slice_back(const RunCode& code, const Clues& origins) {
  std::multimap<double, Clue, std::greater<>> pending;
  for (const Clue& origin : origins) pending.emplace(origin.strength, origin);
  std::set<std::pair<std::size_t, std::size_t>> visited;
  std::set<std::size_t> functions;
  Clues slice;
  while (!pending.empty() && visited.size() < kMostVisits) {
    const Clue clue = std::move(pending.extract(pending.begin()).mapped());
    if (!visited.emplace(clue.function, clue.step).second) continue;
    if (functions.insert(clue.function).second) slice.push_back(clue);
    for (Clue& next : dependences_of(code, clue.function, clue.step)) {
      next.strength *= clue.strength;
      if (next.strength >= kWeakestClue) pending.emplace(next.strength, next);
    }
  }
  return slice;
}

}  // namespace parley::explain
