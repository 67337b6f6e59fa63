#include "studies/stake_shares/study.hpp"

#include <cmath>
#include <fmt/format.h>
#include <numeric>

#include "modules/hot_loops.hpp"
#include "protocols/election/sortition/sortition.hpp"
#include "studies/stake_shares/flaws.hpp"

namespace parley::modules {
extern template Simulator simulator_of<Erased>(const ErasedConfig&, const faults::FaultPlan&);
}

namespace parley::stake_shares {
namespace {

enum class Expected : std::uint8_t { kMatch, kNoGain, kDeviation };

struct Line {
  std::string_view name;
  ErasedConfig (*erase)(sortition::Config);
  std::string_view attack;  // empty: nobody is Byzantine
  Expected expected;
};

template <class Rules>
constexpr auto kWith = &erase_config<sortition::Election<Rules>>;

constexpr std::array kLines{
    Line{"no faults", kWith<sortition::Rules>, "", Expected::kMatch},
    Line{"withhold", kWith<sortition::Rules>, "withhold", Expected::kNoGain},
    Line{"equivocate", kWith<sortition::Rules>, "two_blocks", Expected::kNoGain},
    Line{"grind", kWith<sortition::Rules>, "grind", Expected::kNoGain},
    Line{"flaw: seed from block, grind", kWith<SeedFromBlock>, "grind", Expected::kDeviation},
    Line{"flaw: uniform draw, no faults", kWith<UniformDraw>, "", Expected::kDeviation},
};

// Wins are binomial. By Chernoff's bound, they are this far from their mean with a probability of at most
// exp(-deviation^2 / 2), however small the stake is. For many wins it is the number of standard errors.
double deviation(double wins, double rounds, double stake) {
  const auto term = [](double seen, double expected) { return seen > 0 ? seen * std::log(seen / expected) : 0; };
  const double entropy = term(wins, rounds * stake) + term(rounds - wins, rounds * (1 - stake));
  return std::copysign(std::sqrt(2 * std::max(entropy, 0.0)), wins - rounds * stake);
}

// Chance exceeds it for one server in 130,000 at most.
constexpr double kMostDeviation = 5;

sortition::Config config_of(const Parameters& parameters) {
  sortition::Config config{.n = static_cast<std::uint32_t>(parameters.stake.size()), .t = 0};
  for (const std::uint64_t weight : parameters.stake) config.stake.push_back(weight);
  for (const std::uint32_t id : parameters.byzantine) config.t += parameters.stake[id];
  config.rounds = parameters.rounds;
  config.wait_ticks = 3;  // a message takes one tick, and servers enter a round up to one tick apart
  config.count_wins = true;
  return config;
}

struct Tally {
  std::vector<double> wins;  // by server; empty if the run was stopped
  bool is_sound = true;      // the protocol's own properties held
};

Tally run_line(const Line& line, const Parameters& parameters, const StudyConditions& conditions) {
  const sortition::Config config = config_of(parameters);
  sim::Options options;
  options.seed = conditions.seed;
  options.correct = ProcessSet::first(config.n);
  options.max_ticks = (config.rounds + 1) * 5 * config.wait_ticks;
  options.stop = conditions.stop;
  faults::ProtocolAttack attack{std::string(line.attack), {}};
  if (line.attack == "grind") attack.parameters.emplace_back("tries", parameters.tries);
  faults::FaultPlan plan;
  for (const std::uint32_t id : parameters.byzantine) {
    if (line.attack.empty()) break;
    plan.byzantine.push_back({ProcessId{id}, {attack}});
    options.correct.erase(ProcessId{id});
  }
  const sim::RunResult run = modules::simulator_of<Erased>(line.erase(config), plan)(options);
  Tally tally{{}, run.broken.empty() && run.unfulfilled.empty()};
  for (const auto& [name, value] : run.measures)
    if (name.starts_with("wins_of_p") && !conditions.is_stopped()) tally.wins.push_back(value);
  return tally;
}

// Adds the line's rows. Returns the deviation by which it is judged.
double add_rows(const Line& line, const Tally& tally, const Parameters& parameters, StudyTable& table) {
  const auto total = static_cast<double>(std::reduce(parameters.stake.begin(), parameters.stake.end()));
  const double leaders = std::reduce(tally.wins.begin(), tally.wins.end());
  double greatest = 0;
  double byzantine_wins = 0;
  for (std::uint32_t id = 0; id < tally.wins.size(); ++id) {
    const double stake = static_cast<double>(parameters.stake[id]) / total;
    const double off = deviation(tally.wins[id], leaders, stake);
    const bool is_byzantine = !line.attack.empty() && std::ranges::count(parameters.byzantine, id) > 0;
    table.rows.push_back({std::string(line.name), fmt::format("p{}{}", id, is_byzantine ? ", Byzantine" : ""), stake,
                          tally.wins[id] / std::max(leaders, 1.0), static_cast<std::uint64_t>(tally.wins[id]), off});
    greatest = std::max(greatest, std::abs(off));
    byzantine_wins += is_byzantine ? tally.wins[id] : 0;
  }
  if (line.attack.empty()) return greatest;
  return deviation(byzantine_wins, parameters.rounds, static_cast<double>(config_of(parameters).t) / total);
}

}  // namespace

std::optional<ConfigProblem> Study::validate(const Parameters& parameters) {
  // A round has n^2 votes, and each is counted in n steps.
  constexpr std::size_t kMostServers = 256;
  if (parameters.stake.size() < 2 || parameters.stake.size() > kMostServers)
    return ConfigProblem{"stake", fmt::format("must list from 2 to {} servers", kMostServers)};
  if (auto problem = check_weights(parameters.stake, static_cast<std::uint32_t>(parameters.stake.size())))
    return problem;
  ProcessSet byzantine;
  for (const std::uint32_t id : parameters.byzantine)
    if (id >= parameters.stake.size() || !byzantine.insert(ProcessId{id}))
      return ConfigProblem{"byzantine", "must list different servers"};
  const sortition::Config config = config_of(parameters);
  if (byzantine.empty() || 3 * config.t >= config.stake.total())
    return ConfigProblem{"byzantine", "must list at least one server, and less than a third of the stake"};
  if (parameters.tries == 0) return ConfigProblem{"tries", "must be at least 1"};
  return sortition::Protocol::validate(config);
}

StudyFindings<Parameters> Study::simulate(const Parameters& parameters, const StudyConditions& conditions) {
  std::array<Tally, kLines.size()> tallies;
  conditions.for_each(kLines.size(),
                      [&](std::uint64_t at) { tallies[at] = run_line(kLines[at], parameters, conditions); });
  StudyFindings<Parameters> findings;
  for (const PropertyInfo& property : kProperties) findings.verdicts.push_back({std::string(property.name)});
  if (std::ranges::any_of(tallies, [](const Tally& tally) { return tally.wins.empty(); })) return findings;
  StudyTable table{"wins-against-stake", fmt::format("Shares of the wins in {} rounds", parameters.rounds)};
  table.columns = {"line", "server", "stake", "share of wins", "wins", "deviation"};
  table.drawn_over = "stake";
  table.plotted = {"share of wins"};
  table.line_of = "line";
  for (StudyVerdict& verdict : findings.verdicts) verdict.verdict = Verdict::kHolds;
  for (std::size_t at = 0; at < kLines.size(); ++at) {
    const Line& line = kLines[at];
    const double off = add_rows(line, tallies[at], parameters, table);
    StudyVerdict& verdict = findings.verdicts[static_cast<std::size_t>(line.expected)];
    const std::string seen = fmt::format("{}: {:.1f} deviations{}", line.name, off,
                                         tallies[at].is_sound ? "" : ", and a property of the election failed");
    verdict.note += (verdict.note.empty() ? "" : "; ") + seen;
    if (line.expected == Expected::kDeviation) {
      // With equal stakes or few rounds, a flaw may have no visible effect.
      if (off <= kMostDeviation) verdict.verdict = Verdict::kUnknown;
    } else if ((off > kMostDeviation || !tallies[at].is_sound) && verdict.verdict == Verdict::kHolds) {
      verdict.verdict = Verdict::kViolated;
      findings.counterexamples.push_back({verdict.property, parameters, {seen}});
    }
  }
  findings.tables.push_back(std::move(table));
  return findings;
}

}  // namespace parley::stake_shares
