#include "experiment/readers/section_reader.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <limits>
#include <string_view>

#include "checker/campaign/model/fault_model.hpp"
#include "checker/campaign/model/swarm.hpp"
#include "experiment/readers/bounds_reader.hpp"
#include "experiment/readers/extensions_reader.hpp"
#include "experiment/readers/odds_reader.hpp"
#include "experiment/readers/schedule_settings.hpp"
#include "net/tcp/cluster.hpp"
#include "net/tcp/kernel_settings.hpp"
#include "protocols/core/weights.hpp"

namespace parley::experiment {

namespace {

using nlohmann::json;

constexpr std::uint64_t kMostBudget = 255;  // of the explorer, which keeps budgets in a byte

const json& read_object(const Place& place) {
  if (!place.json().is_object()) place.fail("expected an object");
  return place.json();
}

std::vector<json> read_objects(const Place& place) {
  if (!place.json().is_array()) return {read_object(place)};
  std::vector<json> objects;
  for (const Place& element : place.elements()) objects.push_back(read_object(element));
  if (objects.empty()) place.fail("expected an object, or a list of some");
  return objects;
}

Kill read_kill(const Place& place) {
  place.only({"on_output", "after_ms", "restart_after_ms"});
  Kill kill;
  kill.on_output = place.require("on_output").text();
  if (const auto after = place.find("after_ms")) kill.after_ms = after->whole(0, 86'400'000);
  if (const auto restart = place.find("restart_after_ms")) kill.restart_after_ms = restart->whole(0, 86'400'000);
  return kill;
}

}  // namespace

std::uint32_t whole32(const Place& place, std::uint64_t least, std::uint64_t most) {
  return static_cast<std::uint32_t>(place.whole(least, most));
}

std::uint64_t total_weight(const Experiment& experiment) {
  std::uint64_t total = 0;
  if (const auto stake = experiment.parameters().find("stake"); stake && stake->json().is_array())
    for (const nlohmann::json& weight : stake->json())
      if (weight.is_number_integer())  // the parameters' reader refuses others, and larger sums
        total = std::min(total + std::min(weight.get<std::uint64_t>(), kMaxTotalStake), kMaxTotalStake);
  return std::max<std::uint64_t>(total, experiment.n);
}

ExploreSection read_explore(const Place& place, std::uint64_t n) {
  place.only({"values", "crashes", "restarts", "losses", "duplications", "timer_firings", "eventually_synchronous",
              "max_depth", "max_states", "parameters", "faulty", "max_sequence", "explore_starts", "max_departures",
              "timing", "clock_drift"});
  static_cast<void>(read_schedule_settings(place));
  ExploreSection section;
  if (const auto faulty = place.find("faulty"); faulty && faulty->json() != "auto")
    section.faulty = faulty->whole(0, n - 1);
  if (const auto starts = place.find("explore_starts")) section.explore_starts = starts->flag();
  if (const auto parameters = place.find("parameters")) section.parameters = read_object(*parameters);
  if (const auto values = place.find("values")) {
    section.values.clear();
    for (const Place& value : values->elements()) {
      const std::uint64_t number = value.whole(0);
      if (std::find(section.values.begin(), section.values.end(), number) != section.values.end())
        value.fail(fmt::format("expected each value once, found {} again", number));
      section.values.push_back(number);
    }
    if (section.values.empty()) values->fail("expected at least one value");
  }
  const auto budget = [&](std::string_view name, std::uint32_t& target) {
    if (const auto member = place.find(name)) target = whole32(*member, 0, kMostBudget);
  };
  budget("max_sequence", section.max_sequence);
  budget("crashes", section.crashes);
  budget("restarts", section.restarts);
  budget("losses", section.losses);
  budget("duplications", section.duplications);
  if (const auto firings = place.find("timer_firings"); firings && !firings->json().is_number()) {
    if (firings->json() != "unlimited") firings->fail("expected a whole number or \"unlimited\"");
    section.timer_firings = std::numeric_limits<std::uint32_t>::max();
  } else {
    budget("timer_firings", section.timer_firings);
  }
  if (const auto synchrony = place.find("eventually_synchronous")) section.eventually_synchronous = synchrony->flag();
  if (const auto depth = place.find("max_depth")) section.max_depth = depth->whole(0);
  if (const auto states = place.find("max_states")) section.max_states = states->whole(0);
  return section;
}

std::vector<std::string> read_names(const Place& place) {
  std::vector<std::string> names;
  for (const Place& name : place.elements()) names.push_back(name.text());
  return names;
}

AttackSection read_attack(const Place& place, std::uint64_t n) {
  place.only({"faulty",       "strategies", "crashes",      "loss",        "duplication",
              "max_steps",    "scenes",     "narrow_links", "clock_drift", "twins_scenes",
              "parameters",   "properties", "pin",          "hostile",     "faulty_clients",
              "timing",       "odds",       "without",      "within",      "again_within",
              "clock_offset", "pause",      "gossip",       "corruption",  "corrupt_after"});
  AttackSection section;
  section.odds = read_odds(place);
  section.extensions = read_model_extensions(place);
  section.bounds = read_progress_bounds(place);
  if (const auto offset = place.find("clock_offset"))
    section.clock_offset = offset->whole(0, faults::campaign::kLongestWait);
  if (const auto faulty = place.find("faulty")) section.faulty = faulty->whole(0, n);
  if (const auto clients = place.find("faulty_clients")) section.faulty_clients = whole32(*clients, 0);
  if (const auto strategies = place.find("strategies")) {
    section.strategies = read_names(*strategies);
    if (section.strategies.empty()) strategies->fail("expected at least one strategy; leave it out to try all");
    for (const Place& strategy : strategies->elements())
      if (std::ranges::find(faults::strategy_names(), strategy.text()) == faults::strategy_names().end())
        strategy.fail(fmt::format("expected one of {}", fmt::join(faults::strategy_names(), ", ")));
  }
  if (const auto crashes = place.find("crashes")) section.crashes = whole32(*crashes, 0, 1'000'000);
  const auto flag = [&](std::string_view name, bool& target) {
    if (const auto member = place.find(name)) target = member->flag();
  };
  flag("loss", section.loss);
  flag("duplication", section.duplication);
  flag("scenes", section.scenes);
  flag("narrow_links", section.narrow_links);
  if (const auto drift = place.find("clock_drift")) {
    if (!drift->json().is_boolean()) section.drift = drift->number(0, 10);
    section.clock_drift = drift->json().is_boolean() ? drift->flag() : section.drift > 0;
  }
  if (const auto timing = place.find("timing")) section.timed = timing->one_of({"untimed", "timed"}) == 1;
  if (const auto scenes = place.find("twins_scenes")) {
    section.twins_scenes = whole32(*scenes, 1, 64);
    if (const auto strategies = place.find("strategies"))
      strategies->fail("expected none beside twins_scenes, whose faulty process is a pair of twins");
    if (section.timed) place.fail_at("timing", "expected untimed beside twins_scenes, whose partitions have no length");
  }
  if (const auto steps = place.find("max_steps")) section.max_steps = whole32(*steps, 1);
  if (const auto parameters = place.find("parameters")) section.parameters = read_objects(*parameters);
  if (const auto properties = place.find("properties")) section.properties = read_names(*properties);
  if (const auto pin = place.find("pin")) section.pin = read_names(*pin);
  if (const auto hostile = place.find("hostile")) {
    hostile->only({"faulty", "properties"});
    section.hostile_faulty = hostile->require("faulty").whole(1, n);
    if (const auto properties = hostile->find("properties")) section.hostile_properties = read_names(*properties);
  }
  return section;
}

VerifySection read_verify(const Place& place, const std::filesystem::path& folder) {
  place.only({"models", "resilience"});
  VerifySection section;
  for (const Place& model : place.require("models").elements()) section.models.push_back(folder / model.text());
  if (const auto resilience = place.find("resilience")) section.resilience = resilience->text();
  return section;
}

DeploySection read_deploy(const Place& place) {
  place.only(
      {"tick_ms", "seconds", "kills", "shape", "hosts", "trace_mib", "peers_per_process", "kernels", "embedded"});
  if (const auto embedded = place.find("embedded")) static_cast<void>(embedded->flag());  // only traces read it
  if (const auto kernels = place.find("kernels")) static_cast<void>(tcp::read_kernel_settings(*kernels));
  DeploySection section;
  if (const auto kills = place.find("kills"))
    for (const Place& kill : kills->elements()) section.kills.push_back(read_kill(kill));
  if (const auto shape = place.find("shape")) section.shape = shape->flag();
  if (const auto hosts = place.find("hosts"))
    for (const Place& host : hosts->elements())
      section.hosts.push_back(tcp::to_text(tcp::parse_address(host.text(), host.file(), host.path())));
  if (const auto peers = place.find("peers_per_process"); peers && peers->whole(1, 1'000'000) > 1)
    if (!section.kills.empty() || !section.hosts.empty())
      peers->fail("expected 1 beside kills or hosts, which need a process for each node");
  if (const auto tick = place.find("tick_ms")) section.tick_ms = tick->whole(1, 60'000);
  if (const auto trace = place.find("trace_mib")) section.trace_mib = trace->whole(0, 1 << 20);
  if (const auto seconds = place.find("seconds")) section.seconds = seconds->whole(1, 86'400);
  return section;
}

}  // namespace parley::experiment
