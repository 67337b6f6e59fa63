// Runs of the real code that do what a counterexample of its derived automaton does.
#pragma once

#include <optional>

#include "checker/derive/derive.hpp"
#include "checker/smt/verify.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// A scenario of more processes would have tens of thousands of lines.
inline constexpr std::int64_t kLargestRun = 150;

struct Size {
  std::int64_t n = 0;
  std::int64_t t = 0;
  friend auto operator<=>(const Size&, const Size&) = default;
};

Size size_of(const derive::ModelRun& run);

// A finding is a result with one violating trace, its scenario, and the metrics n and t.
class RealRuns {
 public:
  RealRuns(derive::Steps& steps, const Experiment& experiment, const VerifyOptions& options, const VerbOptions& verb)
      : steps_(steps), experiment_(experiment), options_(options), verb_(verb) {}

  // As a scenario. REQUIRES: the run is of the automaton that was derived last.
  std::optional<VerbResult> play(const std::string& property, const derive::ModelRun& run) const;
  std::optional<VerbResult> attack(const Size& size, const std::vector<std::string>& properties,
                                   std::uint64_t runs) const;
  bool accepts(const Size& size) const { return instance_of(document_at(size)).has_value(); }

 private:
  // None if the protocol refuses its size.
  std::optional<Experiment> instance_of(nlohmann::json document) const;
  nlohmann::json document_at(const Size& size) const;

  derive::Steps& steps_;
  const Experiment& experiment_;
  const VerifyOptions& options_;
  const VerbOptions& verb_;
};

bool is_violated(const VerbResult& result, std::string_view property);
// It is added if there is none.
PropertyVerdict& verdict_on(const std::string& property, VerbResult& result);
// Makes the finding's property violated, and keeps its files under the name of result.verb. Returns whether it is news.
bool convict(VerbResult finding, VerbResult& result);

// The line at which a process of the run gets stuck, and why. Without a run, the first at which one might.
std::string obstacle_in(const derive::Derivation& made, const std::optional<derive::ModelRun>& run);

}  // namespace parley::verbs
