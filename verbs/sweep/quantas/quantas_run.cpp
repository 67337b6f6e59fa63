#include "verbs/sweep/quantas/quantas_run.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>

namespace parley::verbs::quantas {

namespace {

constexpr std::uint64_t kRoundMilliseconds = 10;
constexpr std::uint64_t kMaxSeconds = 86'400;

// QUANTAS takes any number below 1 for "no limit".
std::uint64_t optional_limit(const std::optional<Place>& place, std::uint64_t max) {
  if (!place || (place->json().is_number_integer() && place->json().get<double>() < 1)) return 0;
  return place->whole(1, max);
}

std::uint64_t read_stop_time(const Place& condition) {
  condition.only({"type", "milliseconds"});
  const auto type = condition.find("type");
  if (!type || type->one_of({"time", "peerSignals"}) == 1) return 0;
  return condition.require("milliseconds").whole(1, 1000 * kMaxSeconds);
}

void read_concrete(const Place& concrete, RunSettings& settings, Notes& notes) {
  for (const auto& [name, member] : concrete.members()) {
    if (name == "peersPerProcess") {
      settings.peers_per_process = member.whole(1, kMostPeers);
    } else if (name == "stopCondition") {
      settings.milliseconds = read_stop_time(member);
    } else {
      notes.emplace_back(member.path(),
                         "is ignored: only peersPerProcess and stopCondition are read, and peers run on 127.0.0.1");
    }
  }
}

std::string read_log_level(const Place& level) {
  constexpr std::array<std::pair<std::string_view, const char*>, 7> kLevels{{{"trace", "debug"},
                                                                             {"debug", "debug"},
                                                                             {"information", "info"},
                                                                             {"warning", "warning"},
                                                                             {"error", "error"},
                                                                             {"off", "off"},
                                                                             {"none", "off"}}};
  const std::string name = lower(level.text());
  for (const auto& [theirs, ours] : kLevels)
    if (!name.empty() && theirs.starts_with(name)) return ours;  // QUANTAS takes abbreviations
  level.fail("expected one of trace, debug, info, warn, error, off, found " + level.json().dump());
}

void read_logging(const Place& scope, bool concrete, RunSettings& settings, Notes& notes) {
  const auto set_level = [&](const Place& level) {
    settings.log_level = read_log_level(level);
    if (!concrete) notes.emplace_back(level.path(), "applies to `up` only: the simulator writes no log");
  };
  if (const auto logging = scope.find("logging"); logging && logging->json().is_string()) {
    set_level(*logging);
  } else if (logging) {
    for (const auto& [name, member] : logging->members()) {
      if (name == "level") set_level(member);
      if (name != "level") notes.emplace_back(member.path(), "is ignored: only the level is read");
    }
  }
  if (const auto level = scope.find("logging_level")) set_level(*level);
}

// Every peer has work in every round, so one machine needs longer rounds for more peers.
std::uint64_t round_milliseconds(const RunSettings& settings, std::uint64_t peers) {
  std::uint64_t length = kRoundMilliseconds;
  if (settings.milliseconds > 0 && settings.rounds > 0)
    length = std::min(length, settings.milliseconds / settings.rounds);
  return std::clamp<std::uint64_t>(std::max(length, peers / 10), 1, 60'000);
}

}  // namespace

RunSettings read_run_settings(const Place& root, const Place& experiment, bool counts_lookups, bool concrete,
                              Notes& notes) {
  RunSettings settings;
  for (const Place& scope : {root, experiment}) {
    if (const auto section = scope.find("concrete")) read_concrete(*section, settings, notes);
    read_logging(scope, concrete, settings, notes);
  }
  if (const auto parameters = experiment.find("parameters"); parameters && counts_lookups)
    settings.lookups = optional_limit(parameters->find("stopAfterSatisfiedRequests"), kMostPeers);
  const auto rounds = experiment.find("rounds");
  const bool ends_otherwise = settings.lookups > 0 || settings.milliseconds > 0;
  if (!rounds && !ends_otherwise)
    experiment.fail_at("rounds", "expected this member or a stop condition; both are missing");
  settings.rounds = ends_otherwise ? optional_limit(rounds, kMostTicks) : rounds->whole(1, kMostTicks);
  if (!concrete && settings.rounds == 0 && settings.lookups == 0)
    notes.emplace_back(experiment.path() + "/rounds",
                       fmt::format("is not set: simulating the stop time at {} ms per round", kRoundMilliseconds));
  return settings;
}

std::uint64_t round_limit(const RunSettings& settings, std::uint64_t slowest) {
  constexpr std::uint64_t kDelaysPerLookup = 1000;  // ends a run whose lookups cannot succeed
  if (settings.rounds > 0) return settings.rounds;
  if (settings.lookups > 0) return std::min(kMostTicks, settings.lookups * kDelaysPerLookup * slowest);
  return std::max<std::uint64_t>(1, settings.milliseconds / kRoundMilliseconds);
}

experiment::RunLength plan_deployment(const RunSettings& settings, nlohmann::json& document) {
  constexpr std::uint64_t kMaxUngrouped = 32;
  constexpr std::uint64_t kDefaultGroups = 10;
  constexpr std::uint64_t kRoundsPerLookup = 50;
  const auto peers = document.at("n").get<std::uint64_t>();
  const std::uint64_t tick = round_milliseconds(settings, peers);
  std::uint64_t milliseconds = settings.milliseconds > 0 ? settings.milliseconds : 1000 * kMaxSeconds;
  if (settings.rounds > 0) {
    milliseconds = std::min(milliseconds, tick * document.at("max_ticks").get<std::uint64_t>());
  } else if (settings.milliseconds == 0) {
    milliseconds = std::min(milliseconds, 30'000 + tick * kRoundsPerLookup * settings.lookups);
  }
  std::uint64_t group = settings.peers_per_process;
  if (group == 0) group = peers <= kMaxUngrouped ? 1 : (peers + kDefaultGroups - 1) / kDefaultGroups;
  document["deploy"] = {{"tick_ms", tick}, {"seconds", (milliseconds + 999) / 1000}, {"peers_per_process", group}};
  return {static_cast<double>(milliseconds) / 1000, settings.lookups * peers};
}

}  // namespace parley::verbs::quantas
