#include "verbs/attack/attack_instances.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <set>

#include "checker/campaign/hosted_usage.hpp"
#include "experiment/readers/section_reader.hpp"
#include "protocols/core/random.hpp"
#include "support/error.hpp"

namespace parley::verbs {
namespace {

// What the document says of single processes does not fit another instance.
Experiment resized(const Experiment& experiment, std::uint32_t n, std::uint64_t t) {
  Experiment instance = experiment;
  instance.n = n;
  instance.t = t;
  const std::uint64_t faulty = experiment.attack.faulty.value_or(experiment.t);
  instance.attack.faulty =
      std::min(experiment::total_weight(instance), std::max(faulty + t, experiment.t) - experiment.t);
  instance.faults = {};
  instance.document["n"] = n;
  instance.document["t"] = t;
  instance.document["attack"]["faulty"] = *instance.attack.faulty;
  instance.document.erase("faults");
  instance.document.erase("deploy");
  return instance;
}

bool is_pinned(const Experiment& experiment, std::string_view name) {
  const experiment::AttackSection& section = experiment.attack;
  const bool is_size = name == "n" || name == "t";
  if (is_size && !experiment.network.topology.is_complete()) return true;
  if (name == "t" && (experiment.beyond_resilience || section.faulty.value_or(experiment.t) != experiment.t))
    return true;
  return std::ranges::count(section.pin, name) + std::ranges::count(section.pin, "all") > 0 ||
         std::ranges::any_of(section.parameters, [&](const nlohmann::json& given) { return given.contains(name); });
}

void check_pins(const Experiment& experiment, std::span<const ParameterRange> ranges) {
  std::set<std::string_view> known{"all", "n", "t"};
  for (const ParameterRange& range : ranges) known.insert(range.name);
  for (const std::string& name : experiment.attack.pin)
    if (!known.contains(name) && !experiment.parameters().has(name))
      throw InputError(experiment.file.string(), "/attack/pin",
                       fmt::format("expected any of {}, found \"{}\"", fmt::join(known, ", "), name));
}

nlohmann::json draw_value(const ParameterRange& range, Rng& rng) {
  if (range.values.empty() && range.least <= range.most) {
    const std::uint64_t where = rng.below(3);
    if (where == 0 || range.least == range.most) return range.least;
    return where == 1 ? range.most : range.least + rng.below(range.most - range.least);
  }
  const nlohmann::json values = nlohmann::json::parse(range.values, nullptr, false);
  if (!values.is_array() || values.empty())
    throw InputError("kRanges", std::string(range.name), "expected least <= most, or a JSON list that is not empty");
  return values[rng.below(values.size())];
}

// Without a range, n sometimes grows by one. Quorums that agree for one n differ for the next: 2t + 1 is as good as
// (n + t)/2 + 1 only where n = 3t + 1, and half of n rounded up is a majority only where n is odd.
Experiment draw_instance(const Experiment& given, std::span<const ParameterRange> ranges, Rng& rng) {
  constexpr std::uint32_t kLargestGrown = 10;  // beyond, a run takes long
  const bool grows = rng.below(5) == 0 && given.n < kLargestGrown && !is_pinned(given, "n") &&
                     std::ranges::count(ranges, "n", &ParameterRange::name) == 0;
  nlohmann::json drawn{{"n", given.n + (grows ? 1 : 0)}, {"t", given.t}};
  for (const ParameterRange& range : ranges)
    if (rng.below(4) != 0 && !is_pinned(given, range.name)) drawn[std::string(range.name)] = draw_value(range, rng);
  // Where all but one may be faulty, t shrinks with n, and the number of faulty processes only if it must.
  const std::uint32_t n = drawn["n"];
  const bool follows_n = drawn["t"] == given.t && given.t + 1 == given.n && n > 0;
  Experiment instance = resized(given, n, follows_n ? n - 1 : drawn["t"].get<std::uint64_t>());
  if (follows_n) {
    instance.attack.faulty = std::min(given.attack.faulty.value_or(given.t), instance.t);
    instance.document["attack"]["faulty"] = *instance.attack.faulty;
  }
  for (const auto& [name, value] : drawn.items())
    if (name != "n" && name != "t") instance.document["parameters"][name] = value;
  return instance;
}

}  // namespace

void add_default_restarts(const ProtocolTable& table, std::span<Experiment> instances) {
  constexpr std::uint32_t kRestarts = 2;  // the second may find what the first recovery has written
  if (!faults::hosted_keeps_nodes || !faults::is_hosted(table) || !table.facts.has_durable) return;
  for (Experiment& instance : instances)
    if (!instance.document.contains("/attack/crashes"_json_pointer) && instance.attack.twins_scenes == 0)
      instance.document["attack"]["crashes"] = instance.attack.crashes = kRestarts;
}

std::vector<Experiment> drawn_instances(std::span<const Experiment> given, std::span<const ParameterRange> ranges,
                                        std::uint64_t seed, FunctionRef<bool(const Experiment&)> accepts) {
  constexpr std::size_t kInstances = 128;
  const Experiment& first = given.front();
  check_pins(first, ranges);
  std::vector<Experiment> instances;
  if (first.attack.twins_scenes != 0) return instances;
  std::set<std::vector<std::string>> seen;
  for (const Experiment& instance : given) seen.insert(settings_between(first, instance));
  Rng rng(seed);
  const std::size_t draws = ranges.empty() ? 64 : 4 * kInstances;
  for (std::size_t draw = 0; draw < draws && instances.size() < kInstances; ++draw) {
    Experiment instance = draw_instance(given[draw % given.size()], ranges, rng);
    if (seen.insert(settings_between(first, instance)).second && accepts(instance))
      instances.push_back(std::move(instance));
  }
  return instances;
}

// A threshold of 2 is as good as t + 1 only where t = 1. If n > kt holds for the given size, it holds for these too.
std::vector<Experiment> instances_with_next_t(const Experiment& given, std::span<const ParameterRange> ranges) {
  constexpr std::uint64_t kLargestSecond = 11;  // 5t + 1 for t = 2; beyond, a run takes long
  std::vector<Experiment> larger;
  if (given.t == 0 || is_pinned(given, "n") || is_pinned(given, "t")) return larger;
  std::uint64_t most = kLargestSecond;
  for (const ParameterRange& range : ranges) {
    if (range.name == "t") return larger;
    if (range.name == "n") most = range.values.empty() ? std::min(most, range.most) : 0;
  }
  for (std::uint64_t n = given.n + std::max<std::uint64_t>(1, (given.n - 1) / given.t); n <= most; ++n)
    larger.push_back(resized(given, static_cast<std::uint32_t>(n), given.t + 1));
  return larger;
}

std::vector<Experiment> smaller_instances(const Experiment& experiment) {
  std::vector<Experiment> smaller;
  const std::uint64_t faulty = experiment.attack.faulty.value_or(experiment.t);
  if (!experiment.network.topology.is_complete()) return smaller;
  if (experiment::total_weight(experiment) > experiment.n) return smaller;  // the weights fit this n only
  // With one process, or with t = 0, quorums degenerate, and the finding would no longer show the fault.
  for (std::uint32_t n = 2; n < experiment.n; ++n)
    for (std::uint64_t t = std::min<std::uint64_t>(experiment.t, 1); t <= experiment.t; ++t) {
      const std::uint64_t fewer = experiment.t - t;
      const bool as_resilient = std::uint64_t{n} * experiment.t >= std::uint64_t{experiment.n} * t;
      if (as_resilient && faulty >= fewer && faulty - fewer <= n) smaller.push_back(resized(experiment, n, t));
    }
  return smaller;
}

void add_sizes(std::span<const Experiment> instances, std::span<const std::uint64_t> runs, world::Scope& scope) {
  std::map<std::pair<std::uint32_t, std::uint64_t>, std::uint64_t> sizes;
  for (std::size_t index = 0; index < runs.size(); ++index)
    if (runs[index] > 0) sizes[{instances[index].n, instances[index].t}] += runs[index];
  std::vector<std::string> parts;
  parts.reserve(sizes.size());
  for (const auto& [size, made] : sizes) parts.push_back(fmt::format("{} at ({}, {})", made, size.first, size.second));
  scope.limit("sizes", sizes.size() > sizes.count({instances.front().n, instances.front().t}),
              fmt::format("runs by size (n, t): {}", fmt::join(parts, ", ")));
}

std::vector<std::string> settings_between(const Experiment& from, const Experiment& to) {
  std::vector<std::string> settings;
  if (from.n != to.n) settings.push_back(fmt::format("n={}", to.n));
  if (from.t != to.t) settings.push_back(fmt::format("t={}", to.t));
  const nlohmann::json before = from.document.value("parameters", nlohmann::json::object());
  const nlohmann::json after = to.document.value("parameters", nlohmann::json::object());
  for (const auto& [name, value] : after.items())
    if (!before.contains(name) || before[name] != value)
      settings.push_back(fmt::format("parameters/{}={}", name, value.dump()));
  return settings;
}

}  // namespace parley::verbs
