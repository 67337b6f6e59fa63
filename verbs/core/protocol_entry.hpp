// One entry per protocol, with what each verb can do for it. The functions are the generic engines
// (verbs/binding/entry.cpp), which run the module that the experiment names.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checker/concretize/concretize.hpp"
#include "checker/explore/walk.hpp"
#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "models/maps/projection.hpp"
#include "net/world/complete.hpp"
#include "net/world/trace.hpp"
#include "verbs/core/explore_command.hpp"

namespace parley::experiment {
class Ranks;
}  // namespace parley::experiment

namespace parley::modules {
struct ProtocolModule;
}  // namespace parley::modules

namespace parley::verbs {

struct AttackControl;

inline constexpr double kDefaultEffort = 10;

struct VerbOptions : ExploreCommand {
  std::uint64_t seed = 1;
  unsigned threads = 1;
  double timeout_seconds = 0;  // 0: none
  bool quiet = false;
  bool progress = false;                    // a progress line on stderr
  const std::atomic<bool>* stop = nullptr;  // set by Ctrl-C and by the timeout
  experiment::Ranks* ranks = nullptr;                   // simulate, explore: those that share the work; null: it alone

  std::optional<std::uint64_t> runs;            // simulate --runs, attack --budget
  bool sample_trace = true;                     // simulate: the first run is kept where none violates anything
  std::string engine = "bfs";                   // explore --engine
  std::optional<std::uint64_t> max_memory_mib;  // explore --max-memory
  std::optional<double> effort;                 // attack --effort
  bool conform = false;                         // attack --conform
  const AttackControl* control = nullptr;       // attack, under the campaign driver
};

struct ProtocolEntry {
  std::string_view name;
  std::string_view family;
  std::span<const PropertyInfo> properties;
  std::span<const std::string_view> models;  // names of automata that runs are held against; empty: no map
  std::string_view no_model;                 // why there is none
  bool has_timers = false;
  bool has_durable = false;
  bool has_sessions = false;    // is a replicated store that serves clients from outside
  bool takes_topology = false;  // talks to neighbours alone; others need a complete graph but in simulation

  // Throws InputError when the experiment is no instance of the protocol. One that asks for all properties asks for
  // those that its instance promises from then on.
  void (*validate)(Experiment&);
  // Servers and clients.
  std::uint32_t (*processes)(const Experiment&);
  // What one simulated run takes, about, in what its processes hold; messages under way come on top.
  std::uint64_t (*run_bytes)(const Experiment&);
  VerbResult (*simulate)(const Experiment&, const VerbOptions&);
  VerbResult (*explore)(const Experiment&, const VerbOptions&);
  std::unique_ptr<explore::Walk> (*walk)(const Experiment&, const VerbOptions&);
  VerbResult (*attack)(const Experiment&, const VerbOptions&);
  VerbResult (*replay)(const Experiment&, const world::Trace&);
  // Fills in what terse steps leave out (net/world/complete.hpp), at most so many bytes of it.
  void (*complete)(const Experiment&, world::Trace&, std::size_t most_bytes);
  // Null where the protocol has no model map. Ends early, with nothing, when the flag is set.
  std::vector<Projection> (*project)(const Experiment&, const world::Trace&, const std::atomic<bool>& stop) = nullptr;
  // A schedule under which an instance with so many faulty processes carries out a counterexample of the model.
  concretize::Schedule (*concretize)(const Experiment&, std::uint32_t faulty, const concretize::ModelRun&,
                                     const concretize::Limits&) = nullptr;
  std::string_view model_settings = {};  // the JSON object of the parameters with which the model's runs are sought
};

// Makes a protocol that is linked into the program known. It replaces a built-in one of the same name.
const ProtocolEntry& register_module(const modules::ProtocolModule& described);

// Null if there is none.
const ProtocolEntry* protocol_named(std::string_view name);

// Loads, and in a build tree builds, every module. To list protocols, use catalog.hpp.
const std::vector<ProtocolEntry>& registry();

// Throws InputError at /protocol, naming the known ones.
const ProtocolEntry& find_protocol(const Experiment& experiment);

}  // namespace parley::verbs

// Most folders use these.
namespace parley {
using verbs::ProtocolEntry;
using verbs::VerbOptions;
}  // namespace parley
