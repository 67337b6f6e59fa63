// One entry per protocol, with what each verb can do for it. The functions are the generic engines
// (verbs/binding/entry.cpp), which run the module that the experiment names.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checker/concretize/concretize.hpp"
#include "checker/explore/walk.hpp"
#include "deploy/node/event_log.hpp"
#include "experiment/experiment.hpp"
#include "experiment/result.hpp"
#include "models/maps/projection.hpp"
#include "net/store/session.hpp"
#include "net/tcp/disk_faults.hpp"
#include "net/tcp/shape.hpp"
#include "net/tcp/transport_types.hpp"
#include "net/world/complete.hpp"
#include "net/world/trace.hpp"

namespace boost::asio {
class io_context;
}

namespace parley::tcp {
struct Cluster;
class SharedTransport;
}  // namespace parley::tcp

namespace parley::cli {

class Ranks;
struct AttackControl;

inline constexpr double kDefaultEffort = 10;

struct VerbOptions {
  std::uint64_t seed = 1;
  unsigned threads = 1;
  double timeout_seconds = 0;  // 0: none
  bool quiet = false;
  bool progress = false;                    // a progress line on stderr
  const std::atomic<bool>* stop = nullptr;  // set by Ctrl-C and by the timeout
  Ranks* ranks = nullptr;                   // simulate, explore: those that share the work; null: it alone

  std::optional<std::uint64_t> runs;  // simulate --runs, attack --budget
  bool sample_trace = true;           // simulate: the first run is kept where none violates anything
  std::string engine = "bfs";         // explore --engine
  bool symmetry = false;              // explore --symmetry
  bool reduction = false;             // explore --reduction
  bool partial_order = false;         // explore --partial-order
  std::optional<std::uint64_t> max_states;
  std::optional<std::uint64_t> max_memory_mib;  // explore --max-memory
  std::filesystem::path checkpoint;             // explore --checkpoint; empty: none
  std::filesystem::path spill;                  // explore --spill; empty: none
  std::optional<std::uint64_t> walks;           // explore --walks
  std::string liveness = "auto";                // explore --liveness
  bool adopt_checkpoint = false;                // explore --adopt-checkpoint
  std::optional<double> effort;                 // attack --effort
  bool conform = false;                         // attack --conform
  const AttackControl* control = nullptr;       // attack, under the campaign driver
};

// Some 300,000 steps. Trace of one node, unless told otherwise.
inline constexpr std::uint64_t kTraceMib = 32;

struct NodeOptions {
  std::filesystem::path cluster;
  std::uint32_t id = 0;
  std::filesystem::path key;
  std::filesystem::path folder;  // of its log, trace and results
  std::optional<std::filesystem::path> json;
  double seconds = 0;      // 0: until the stop flag
  std::uint64_t seed = 0;  // 0: from the system
  bool quiet = false;
  bool trace = true;  // whether it writes what it does
  const std::atomic<bool>* stop = nullptr;
  tcp::Shape shape;  // what the links do besides; empty: nothing
  LogSettings log;
  bool status = false;                  // tells how it stands on standard output, for a parent that watches
  tcp::Address metrics;                 // where to answer /metrics and /healthz; no host: nowhere
  std::uint64_t trace_mib = kTraceMib;  // at most
  std::vector<tcp::DiskFault> disk_faults;
  std::vector<std::string> printed_outputs = {};  // beginnings of those that a quiet node prints all the same
  bool reports_start = false;                     // on standard output, for a parent that waits for it
  // Of a session, as in tcp::NodeOptions.
  std::shared_ptr<const tcp::Cluster> shared_cluster = {};
  tcp::SharedTransport* shared_transport = nullptr;
  bool keeps_log = true;
};

struct ProtocolEntry {
  std::string_view name;
  std::string_view family;
  std::span<const PropertyInfo> properties;
  std::span<const std::string_view> models;  // names of automata that runs are held against; empty: no map
  std::string_view no_model;                 // why there is none
  bool has_timers = false;
  bool has_durable = false;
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
  // Runs one process of a cluster until the stop flag or the time; returns the exit status.
  int (*node)(const Experiment&, const NodeOptions&);
  // A client of a replicated store whose operations come from outside; null where the protocol has none. Throws
  // InputError when the instance does not provide for it.
  std::unique_ptr<store::Session> (*open_session)(boost::asio::io_context&, const Experiment&, const NodeOptions&,
                                                  store::Session::Callbacks) = nullptr;
};

// Loads, and in a build tree builds, every module. To list protocols, use catalog.hpp.
const std::vector<ProtocolEntry>& registry();

// Throws InputError at /protocol, naming the known ones.
const ProtocolEntry& find_protocol(const Experiment& experiment);

}  // namespace parley::cli
