// The documents of QUANTAS 2 (Oglio, Hood, Nesterenko, Tixeuil, "QUANTAS: Quantitative User-friendly Adaptable
// Networked Things Abstract Simulator", 2022, and its sources) as experiments: each of their "experiments" is one
// point. What is taken over how, and where the two simulators differ, is told in docs/quantas.md.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "experiment/result.hpp"
#include "modules/plugin.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::verbs {

// The one path that such a document sweeps: the name of the log file, or the number of the experiment.
inline constexpr std::string_view kQuantasPath = "logFile";
// The same where experiments have an `id`.
inline constexpr std::string_view kQuantasIdPath = "id";

// QUANTAS's terms for a simulation and for a run over sockets.
enum class QuantasMode : std::uint8_t { kAbstract, kConcrete };

// Throws InputError at the place in their document, also for types of peers that have no counterpart here.
std::vector<SweepPoint> read_quantas(const nlohmann::json& document, const std::filesystem::path& name,
                                     QuantasMode mode = QuantasMode::kAbstract);

// Adds to the result of each point its `quantas` metrics, by their names and with their meaning, and a table of them
// all.
void add_quantas_metrics(const std::vector<SweepPoint>& points, VerbResult& result);

struct QuantasReader : modules::Plugin {
  static constexpr const char* kName = "quantas";
  decltype(&read_quantas) read = read_quantas;
  decltype(&add_quantas_metrics) add_metrics = add_quantas_metrics;
};

}  // namespace parley::verbs
