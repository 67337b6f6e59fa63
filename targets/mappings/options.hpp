// The target of `export`, `test --mapping` and `conform --tla`, which map the runs of code to those of a specification.
// events.hpp turns a run into structured events, which tlc.hpp validates against TLA+. The other way, script.hpp turns
// a model's trace into a scenario.
#pragma once

#include "targets/foreign/options.hpp"

namespace parley::targets {

struct SpecCommand {
  std::string format = "jsonl";
  std::filesystem::path mapping;  // empty: none
  std::filesystem::path tla;      // empty: none
  std::string tlc;

  bool applies_to(const Command& command) const { return command.verb == "export" || !mapping.empty() || !tla.empty(); }
};

void add_mapping_options(CLI::App& app, Command& command, SpecCommand& given);

extern const TargetType kMappingTarget;

// The entry point. Throws InputError.
Target open_mapping(Command command);

struct MappingsPlugin : modules::Plugin {
  static constexpr const char* kName = "mappings";
  decltype(&open_mapping) open = open_mapping;
};

}  // namespace parley::targets
