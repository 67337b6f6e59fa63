// What a verb was asked for, by the command line or by the testing API.
#pragma once

#include <any>
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <typeindex>
#include <vector>

#include "deploy/node/node_options.hpp"
#include "verbs/command/verb_table.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::cli {

struct InputKind;

// Of `gateway` and `load`, which use a replicated store.
struct StoreCommand {
  std::optional<std::uint32_t> first;     // process of the cluster's clients; none: its first client
  std::optional<std::uint32_t> sessions;  // so many of them; none: all that follow
  bool traces = false;                    // keep traces, and judge them in the end
  double rate = 0;                        // of an open loop; 0: closed loop
  double warm_up = 1;                     // seconds
  std::string mix = "50:40:10";           // gets, puts, compare-and-sets
  std::uint32_t keys = 1000;
  double skew = 0;
  std::uint32_t value_bytes = 100;
  std::filesystem::path history;  // where to write it; empty: nowhere
  std::filesystem::path judge;    // a history to judge instead of a run; empty: none
  std::vector<std::string> allowed_hosts;
  std::filesystem::path token_file;
};

struct Command {
  std::string verb;
  std::vector<std::filesystem::path> files;
  std::vector<std::string> settings;  // --set
  std::filesystem::path out = "out";
  bool out_given = false;
  std::optional<std::filesystem::path> json;
  std::optional<std::uint64_t> seed;
  unsigned threads = 0;  // 0: all cores
  double timeout_seconds = 0;
  bool quiet = false;
  std::filesystem::path source;  // the user's protocol; empty: none
  bool optimize = false;
  std::vector<std::string> program;  // the words --bin and --arg with their values, for a replay command

  std::optional<std::uint64_t> runs;  // simulate --runs, attack --budget
  std::optional<double> effort;       // attack and tour --effort
  bool conform = false;               // attack --conform
  std::vector<std::string> specs;     // verify --spec
  std::string engine;                 // verify, explore
  std::string resilience;             // verify
  std::filesystem::path certificate;  // verify; empty: none
  bool tightest = false;              // verify
  bool vacuity = false;               // verify
  std::vector<std::string> ranges;    // synthesize
  std::vector<std::string> thresholds;
  bool symmetry = false;  // explore
  bool reduction = false;
  bool partial_order = false;
  bool adopt_checkpoint = false;
  std::optional<std::uint64_t> max_states;
  std::optional<std::uint64_t> max_memory_mib;  // explore
  std::filesystem::path checkpoint;             // explore
  std::filesystem::path spill;                  // explore
  std::optional<std::uint64_t> walks;           // explore
  std::string liveness;                         // explore
  bool serve = false;                           // explore
  std::uint16_t port = 0;                       // explore --serve; 0: any that is free
  std::filesystem::path model;                  // conform
  std::filesystem::path cluster;                // node
  std::uint32_t id = 0;                         // node
  std::filesystem::path key;                    // node; empty: keys/<id>.key beside the cluster file
  int parent = 0;                               // node; the process to end with, 0: none
  double seconds = 0;                           // node, up
  std::uint64_t trace_mib = kTraceMib;          // node
  std::vector<std::string> disk_faults;         // node
  std::string metrics;                          // node, up; an address; empty: none
  bool no_trace = false;                        // node
  bool status = false;                          // node
  std::vector<std::string> printed_outputs;     // node
  LogSettings log;                              // node
  std::string http;                             // gateway; an address; empty: none
  std::string lines;                            // gateway; the same
  StoreCommand store;                           // gateway, load
  bool netns = false;                           // up
  bool ssh = false;                             // up
  bool run = false;                             // report
  bool kernels = false;                         // list
  std::vector<std::string> only;                // simulate, up
  std::string initial;                          // check; the value that keys start with, or "any"
  bool infer = false;                           // verify
  std::optional<std::size_t> depth;             // verify
  std::filesystem::path from;                   // attack; a scenario
  bool keep_going = false;                      // attack
  bool strict = false;                          // test
  std::filesystem::path junit;                  // checking verbs; empty: none
  bool resume = false;                          // attack
  std::filesystem::path known;                  // attack; a list of known findings, or empty
  std::optional<double> time_limit;             // attack
  std::optional<Strength> required;             // checking verbs
  std::string line;                             // all its words, for a shell
  const InputKind* kind = nullptr;              // of its file, if that is known
  std::optional<std::string> experiment;        // the text of one that is not in the file
  std::string implied_size;                     // if code is named without an experiment
  bool kinds = false;                           // list
  std::vector<std::string> nemesis;             // further faults of a protocol
  std::vector<std::string> own_words;           // for a verb with VerbRow::kOwnWords
  std::map<std::type_index, std::any> options_of_targets;

  bool verb_has(VerbRow::Trait trait) const { return verb_row(verb).has(trait); }
  bool names_code_alone() const { return files == std::vector{source}; }

  // The options that only one target reads. It declares their type, so that this struct need not know it.
  template <class Options>
  Options& own() {
    return std::any_cast<Options&>(options_of_targets.try_emplace(typeid(Options), Options()).first->second);
  }
  template <class Options>
  const Options& own() const {
    static const Options defaults;
    const auto found = options_of_targets.find(typeid(Options));
    return found == options_of_targets.end() ? defaults : std::any_cast<const Options&>(found->second);
  }
};

// A result that only says what was run. The second is that of the command's verb, first file and seed.
VerbResult empty_result(std::string_view verb, std::string file, std::uint64_t seed = 0);
VerbResult empty_result(const Command& command);

// For verbs over experiments: the options that the command and the experiment give together.
VerbOptions verb_options(const Command& command, const Experiment& experiment, const std::atomic<bool>& stop);

// Throws InputError when the topology lacks links that the protocol counts on: only simulation cuts them.
void refuse_missing_links(const ProtocolEntry& entry, const Experiment& experiment);

}  // namespace parley::cli
