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

#include "verbs/command/verb_table.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::targets {
struct InputKind;
}  // namespace parley::targets

namespace parley::verbs {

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

  // Verbs of several kinds share these.
  std::optional<std::uint64_t> runs;  // --runs, --budget
  std::optional<double> effort;
  std::optional<std::uint64_t> max_memory_mib;
  std::string engine;  // empty: the verb's default
  std::optional<Strength> required;

  std::string line;                       // all its words, for a shell
  const targets::InputKind* kind = nullptr;        // of its file, if that is known
  std::optional<std::string> experiment;  // the text of one that is not in the file
  std::string implied_size;               // if code is named without an experiment
  std::vector<std::string> own_words;     // for a verb with VerbRow::kOwnWords
  std::map<std::type_index, std::any> own_options;

  bool verb_has(VerbRow::Trait trait) const { return verb_row(verb).has(trait); }
  bool names_code_alone() const { return files == std::vector{source}; }

  // The options of one verb or target. It declares their type, so that this struct need not know it.
  // The const form returns the defaults if none were set, and that reference does not see later changes.
  template <class Options>
  Options& own() {
    return std::any_cast<Options&>(own_options.try_emplace(typeid(Options), Options()).first->second);
  }
  template <class Options>
  const Options& own() const {
    static const Options defaults;
    const auto found = own_options.find(typeid(Options));
    return found == own_options.end() ? defaults : std::any_cast<const Options&>(found->second);
  }
};

// A result that only says what was run. The second is that of the command's verb, first file and seed.
VerbResult empty_result(std::string_view verb, std::string file, std::uint64_t seed = 0);
VerbResult empty_result(const Command& command);

// For verbs over experiments: the options that the command and the experiment give together.
VerbOptions verb_options(const Command& command, const Experiment& experiment, const std::atomic<bool>& stop);

// Throws InputError when the topology lacks links that the protocol counts on: only simulation cuts them.
void refuse_missing_links(const ProtocolEntry& entry, const Experiment& experiment);

}  // namespace parley::verbs

// Most folders use it.
namespace parley {
using verbs::Command;
}  // namespace parley
