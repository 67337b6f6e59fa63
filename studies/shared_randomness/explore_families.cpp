// Rings whose nodes do not know how many they are: who can elect, and who stops too early.
#include <set>
#include <utility>

#include "studies/shared_randomness/cases.hpp"
#include "studies/shared_randomness/covering.hpp"
#include "studies/shared_randomness/family_election.hpp"
#include "studies/shared_randomness/ring_families.hpp"
#include "studies/shared_randomness/view_election.hpp"

namespace parley::shared_randomness {
namespace {

struct FamilyCase {
  Sharing sharing = Sharing::kAlone;
  std::uint32_t least = 0;
  std::uint32_t most = 0;
  std::uint64_t members = 0;
  bool monte_carlo = false;  // predicted
  bool las_vegas = false;
  std::string imitator = {};              // the bits by which one member looks like another
  std::optional<std::string> wrong = {};  // what nodes did otherwise than predicted
  bool complete = false;
};

// All strings that sources of one bit can show, by node; such that `seen` holds are left out, and added to it.
std::vector<Sources> new_strings(const LabelledNetwork& member, std::set<Sources>& seen) {
  const std::uint32_t sources = 1 + *std::max_element(member.labels.begin(), member.labels.end());
  std::vector<Sources> strings;
  for (std::uint64_t string = 0; string < (std::uint64_t{1} << sources); ++string) {
    Sources bits;
    for (const std::uint32_t source : member.labels) bits.push_back(static_cast<std::uint32_t>(string >> source) & 1);
    if (seen.insert(bits).second) strings.push_back(std::move(bits));
  }
  return strings;
}

// What nodes do that know the family, against what is predicted. Sources that all differ tell as much as there is to
// tell; bits that are equal by chance must not make careful nodes err.
std::optional<std::string> against_prediction(const Family& family, const FamilyCase& predicted, Mutant mutant,
                                              const StudyConditions& conditions) {
  FamilyElection nodes(family, mutant);
  std::set<Sources> seen;
  bool monte_carlo = true;
  bool las_vegas = true;
  for (const LabelledNetwork& member : family) {
    if (conditions.is_stopped()) return std::nullopt;
    const Election daring = nodes.elect(member.network, member.labels, Caution::kMonteCarlo);
    const Election careful = nodes.elect(member.network, member.labels, Caution::kLasVegas);
    monte_carlo = monte_carlo && daring.succeeded();
    las_vegas = las_vegas && careful.succeeded();
    for (const Sources& bits : new_strings(member, seen))
      if (nodes.elect(member.network, bits, Caution::kLasVegas).leaders() > 1)
        return "careful nodes elect two by the bits " + text_of(bits);
  }
  if (monte_carlo != predicted.monte_carlo) return "with different bits from all sources not every ring elects one";
  if (las_vegas != predicted.las_vegas) return "careful nodes do not elect in every ring";
  return std::nullopt;
}

// The two rings that cannot be told apart, and nodes that stop in the smaller.
std::optional<std::string> against_imitation(const Family& family, const Imitation& found) {
  FamilyElection nodes(family);
  const LabelledNetwork& imitated = family[found.imitated];
  const Network& imitator = family[found.imitator].network;
  if (!nodes.elect(imitated.network, imitated.labels, Caution::kMonteCarlo).succeeded())
    return "nobody is elected by the bits " + text_of(imitated.labels);
  const std::uint32_t leaders = nodes.elect(imitator, found.shown, Caution::kMonteCarlo).leaders();
  if (leaders == imitator.size() / imitated.network.size()) return std::nullopt;
  return std::to_string(leaders) + " are elected by the bits " + text_of(found.shown);
}

void check_family(FamilyCase& one, Mutant mutant, const StudyConditions& conditions) {
  const Family family = ring_family(one.sharing, one.least, one.most);
  one.members = family.size();
  one.monte_carlo = !find_symmetric(family);
  const auto found = one.monte_carlo ? find_imitation(family) : std::nullopt;
  one.las_vegas = one.monte_carlo && !found;
  if (found) {
    one.imitator = text_of(found->shown);
    one.wrong = against_imitation(family, *found);
  }
  if (!one.wrong) one.wrong = against_prediction(family, one, mutant, conditions);
  one.complete = !conditions.is_stopped();
}

std::vector<FamilyCase> cases_of(const Parameters& parameters) {
  std::vector<FamilyCase> cases;
  const auto& bounds = parameters.family_bounds;
  for (const auto& [sharing, name] : kSharings) {
    if (!bounds.empty()) cases.push_back({.sharing = sharing, .least = bounds[0], .most = bounds[1]});
    for (std::uint32_t most = 3; bounds.empty() && most <= parameters.family_longest; ++most)
      for (std::uint32_t least = 3; least <= most; ++least)
        cases.push_back({.sharing = sharing, .least = least, .most = most});
  }
  return cases;
}

std::string name_of(Sharing sharing) {
  for (const auto& [known, name] : kSharings)
    if (known == sharing) return std::string(name);
  return {};
}

// Those of one kind of sources and one upper bound, with each lower bound.
std::vector<StudyCell> row_of(const std::vector<FamilyCase>& cases, std::size_t begin, std::size_t end) {
  std::uint64_t monte_carlo = 0;
  std::uint64_t las_vegas = 0;
  std::uint64_t wrong = 0;
  std::string from = "-";
  std::string imitator = "-";
  for (std::size_t index = begin; index < end; ++index) {
    monte_carlo += cases[index].monte_carlo ? 1U : 0U;
    las_vegas += cases[index].las_vegas ? 1U : 0U;
    wrong += cases[index].wrong ? 1U : 0U;
    if (cases[index].las_vegas && from == "-") from = std::to_string(cases[index].least);
    if (!cases[index].imitator.empty()) imitator = cases[index].imitator;
  }
  return {name_of(cases[begin].sharing),
          std::uint64_t{cases[begin].most},
          std::uint64_t{end - begin},
          cases[begin].members,
          monte_carlo,
          las_vegas,
          from,
          imitator,
          wrong};
}

// How far around some node the larger looks like the smaller around another.
std::uint32_t greatest_radius(const LabelledNetwork& larger, const LabelledNetwork& smaller) {
  std::uint32_t greatest = 0;
  for (std::uint32_t centre = 0; centre < larger.network.size(); ++centre)
    for (std::uint32_t image = 0; image < smaller.network.size(); ++image)
      if (const auto found = quasi_covering(larger, centre, smaller, image))
        greatest = std::max(greatest, found->radius);
  return greatest;
}

// Whether one is elected if sources differ, and nobody if not.
bool elects_without_size(std::uint32_t n) {
  const LabelledNetwork ring = ring_all_but_one(n);
  Sources other_way = ring.labels;
  for (std::uint32_t& bit : other_way) bit = 1 - bit;
  return elect_without_size(ring.network, ring.labels, 1).succeeded() &&
         elect_without_size(ring.network, other_way, 1).succeeded() &&
         elect_without_size(ring.network, Sources(n, 0), 1).leaders() == 0;
}

}  // namespace

void explore_families(const Parameters& parameters, const StudyConditions& conditions, Findings& findings) {
  std::vector<FamilyCase> cases = cases_of(parameters);
  if (cases.empty()) return;
  conditions.for_each(cases.size(), [&](std::uint64_t index) {
    if (!conditions.is_stopped()) check_family(cases[index], parameters.mutant, conditions);
  });
  StudyTable table{
      .name = "families",
      .caption = "rings known to have from some number of nodes to the one given: in how many such families all elect",
      .columns = {"a source is read by", "nodes at most", "families", "rings of the largest", "Monte Carlo",
                  "Las Vegas", "Las Vegas from", "bits that look like a smaller one", "wrong"}};
  bool complete = true;
  std::uint64_t wrong = 0;
  for (std::size_t begin = 0, end = 0; begin < cases.size(); begin = end) {
    for (; end < cases.size() && cases[end].most == cases[begin].most && cases[end].sharing == cases[begin].sharing;
         ++end) {
      const FamilyCase& one = cases[end];
      complete = complete && one.complete;
      if (!one.wrong || wrong++ > 0) continue;
      Parameters alone = emptied(parameters);
      alone.family_bounds = {one.least, one.most};
      findings.counterexamples.push_back(
          {"families_as_predicted",
           alone,
           {"rings of " + std::to_string(one.least) + " to " + std::to_string(one.most) +
                " nodes, a source is read by: " + name_of(one.sharing),
            std::string("predicted to elect without error: ") + (one.las_vegas ? "yes" : "no") +
                ", with as little as wanted: " + (one.monte_carlo ? "yes" : "no"),
            *one.wrong}});
    }
    table.rows.push_back(row_of(cases, begin, end));
  }
  findings.tables.push_back(std::move(table));
  findings.verdicts.push_back(
      {"families_as_predicted", always(wrong > 0, complete), std::to_string(cases.size()) + " families of rings"});
}

void explore_without_size(const Parameters& parameters, const StudyConditions& conditions, Findings& findings) {
  if (parameters.without_size_longest == 0) return;
  StudyTable table{.name = "look-alikes",
                   .caption = "to what radius a ring looks like a smaller one, if sources show the right bits",
                   .columns = {"smaller", "larger", "a source each", "all but one share"}};
  bool wrong = false;
  for (const std::uint32_t smaller : {3U, 4U, 5U})
    for (std::uint32_t larger = 2 * smaller + 1; larger <= parameters.without_size_longest; larger = 2 * larger - 1) {
      const std::uint32_t alone = greatest_radius(ring_alone(larger), ring_alone(smaller));
      const std::uint32_t shared = greatest_radius(ring_all_but_one(larger), ring_all_but_one(smaller));
      wrong = wrong || alone != (larger - 1) / 2 || shared != smaller - 1;
      table.rows.push_back(
          {std::uint64_t{smaller}, std::uint64_t{larger}, std::uint64_t{alone}, std::uint64_t{shared}});
    }
  findings.tables.push_back(std::move(table));
  for (std::uint32_t n = 3; n <= parameters.without_size_longest && !conditions.is_stopped(); ++n)
    wrong = wrong || !elects_without_size(n);
  findings.verdicts.push_back({"size_unneeded", always(wrong, !conditions.is_stopped()),
                               "rings of 3 to " + std::to_string(parameters.without_size_longest) + " nodes"});
  if (!wrong) return;
  Parameters alone = emptied(parameters);
  alone.without_size_longest = parameters.without_size_longest;
  findings.counterexamples.push_back({"size_unneeded", alone, {"see the table look-alikes"}});
}

// A ring with a stretch that looks like a smaller one for as long as nodes listen, and is long enough for two leaders.
void attack_without_size(const Parameters& parameters, const StudyConditions& conditions, Findings& findings) {
  if (parameters.patience.empty()) return;
  StudyTable table{
      .name = "stopped-too-early",
      .caption = "who does not know the size, and stops once a ring of n is consistent with all that was heard",
      .columns = {"n", "patience", "rounds", "true size", "as far as", "leaders"}};
  bool fails = true;
  for (const std::uint32_t n : {3U, 4U, 5U})
    for (const std::uint32_t patience : parameters.patience) {
      const std::uint32_t rounds = rounds_without_size(n, patience);
      const std::uint32_t stretch = 2 * rounds + 2 * n;
      const std::uint32_t size = stretch % n == 0 ? stretch + 1 : stretch;
      if (size >= kMostViewNodes || conditions.is_stopped()) continue;
      const LabelledNetwork smaller = ring_alone(n);
      const auto found = quasi_covering(ring_alone(size), size / 2, smaller, 0);
      const std::uint32_t leaders = elect_without_size(oriented_ring(size), found->shown, patience).leaders();
      fails = fails && leaders > 1 && elect_without_size(smaller.network, smaller.labels, patience).succeeded();
      table.rows.push_back({std::uint64_t{n}, std::uint64_t{patience}, std::uint64_t{rounds}, std::uint64_t{size},
                            std::uint64_t{found->radius}, std::uint64_t{leaders}});
    }
  const std::string note = std::to_string(table.rows.size()) + " rings";
  fails = fails && !table.rows.empty();
  findings.tables.push_back(std::move(table));
  findings.verdicts.push_back({"unknown_size_fails", sometimes(fails, !conditions.is_stopped()), note});
}

}  // namespace parley::shared_randomness
