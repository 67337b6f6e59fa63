// Runs a mutant through both engines and prints which of them kills it, after how much work, and how short the
// counterexample is: a line of docs/mutants.md. `Prey<P>` holds the instances: what a user's experiment file would say.
#pragma once

#include <cctype>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <gtest/gtest.h>
#include <iostream>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "checker/campaign/run_campaign.hpp"
#include "checker/explore/explore.hpp"
#include "tests/checker/mutants/mutation.hpp"
#include "tests/sample_size.hpp"
#include "tests/source_dir.hpp"

namespace parley::mutants {

template <Process P>
struct ExploreInstance {
  typename P::Config config;
  explore::ExploreOptions options;
};
template <Process P>
struct AttackInstance {
  typename P::Config config;
  faults::CampaignOptions options;
};

// Tried in order, until one of them finds something.
template <Process P>
struct Prey {
  std::vector<ExploreInstance<P>> explore;
  std::vector<AttackInstance<P>> attack;
};

struct Kill {
  std::string property;
  std::uint64_t effort = 0;    // states, or runs: those of instances without a finding included
  std::size_t events = 0;      // of the counterexample
  std::size_t completing = 0;  // the last of them, which only show that nothing more will happen
};

template <Process P>
std::optional<Kill> kill_by_explore(const Prey<P>& prey, const Mutation<P>* mutation) {
  std::uint64_t states = 0;
  for (const ExploreInstance<P>& instance : prey.explore) {
    const auto result = explore::explore<Mutant<P>>(mutant<P>(instance.config, mutation), instance.options);
    states += result.states;
    for (const explore::PropertyReport& report : result.properties)
      if (report.verdict == Verdict::kViolated && report.trace)
        return Kill{std::string(report.property.name), states, report.trace->steps.size(), 0};
  }
  return std::nullopt;
}

template <Process P>
std::optional<Kill> kill_by_attack(const Prey<P>& prey, const Mutation<P>* mutation) {
  std::uint64_t runs = 0;
  for (const AttackInstance<P>& instance : prey.attack) {
    const auto result = faults::run_campaign<Mutant<P>>(instance.options, mutant<P>(instance.config, mutation));
    runs += result.runs;
    if (!result.finding) continue;
    const faults::Finding& finding = *result.finding;
    return Kill{finding.property, runs, finding.events, finding.completing_events};
  }
  return std::nullopt;
}

// One line of docs/mutants.md.
inline std::string table_row(std::string_view name, std::string_view defect, const std::optional<Kill>& explored,
                             const std::optional<Kill>& attacked) {
  std::ostringstream row;
  row << "| " << name << " | " << defect;
  for (const std::optional<Kill>& kill : {explored, attacked}) {
    if (kill) {
      row << " | " << kill->property << " | " << kill->effort << " | " << kill->events - kill->completing;
      if (kill->completing != 0) row << " + " << kill->completing;
    } else {
      row << " | – | – | –";
    }
  }
  row << " |";
  return row.str();
}

inline bool is_known_miss(const std::string& row) {
  std::ifstream table(source_dir() + "/tests/checker/mutants/known_misses.csv");
  for (std::string line; std::getline(table, line);)
    if (line == row) return true;
  return false;
}

// Each engine that has an instance must find the mutant, except as known_misses.csv lists. A known miss would use up
// its budget, so it is tried only with PARLEY_KNOWN_MISSES set.
template <Process P>
void expect_killed(const Prey<P>& prey, const Mutation<P>& mutation) {
  const auto hunt = [&](const std::string& engine, bool has_instance, auto kill_by) -> std::optional<Kill> {
    const std::string row = engine + "," + std::string(P::kName) + "," + std::string(mutation.name);
    const bool expected = has_instance && !is_known_miss(row);
    if (!expected && std::getenv("PARLEY_KNOWN_MISSES") == nullptr) return std::nullopt;
    const std::optional<Kill> kill = kill_by(prey, &mutation);
    EXPECT_EQ(kill.has_value(), expected) << (expected ? "missed: " : "no longer a miss: ") << row;
    return kill;
  };
  const std::optional<Kill> explored = hunt("explore", !prey.explore.empty(), kill_by_explore<P>);
  const std::optional<Kill> attacked = hunt("attack", !prey.attack.empty(), kill_by_attack<P>);
  EXPECT_TRUE(explored || attacked) << "survives: " << mutation.name << ", " << mutation.defect;
  std::cout << table_row(mutation.name, mutation.defect, explored, attacked) << std::endl;
}

// Without a control: the protocol itself. The budgets leave room for the deepest mutant on an unlucky seed, and each
// run makes up to twelve excursions; a control would use them up.
template <Process P>
void expect_no_alarm(Prey<P> prey, const Mutation<P>* control) {
  for (AttackInstance<P>& instance : prey.attack) instance.options.runs /= small_or_whole(32U, 4U);
  const std::optional<Kill> explored = kill_by_explore<P>(prey, control);
  EXPECT_FALSE(explored) << "explore: does not keep " << explored->property;
  const std::optional<Kill> attacked = kill_by_attack<P>(prey, control);
  EXPECT_FALSE(attacked) << "attack: does not keep " << attacked->property;
}

// The name of a test case: only letters, digits and underscores.
struct MutationName {
  template <class Info>
  std::string operator()(const Info& info) const {
    std::string name(info.param->name);
    for (char& letter : name)
      if (std::isalnum(static_cast<unsigned char>(letter)) == 0) letter = '_';
    return name;
  }
};

// Pointers to the elements of an array of mutations, for testing::ValuesIn.
template <class Mutations>
auto each(const Mutations& mutations) {
  std::vector<const typename Mutations::value_type*> pointers;
  for (const auto& mutation : mutations) pointers.push_back(&mutation);
  return testing::ValuesIn(pointers);
}

}  // namespace parley::mutants
