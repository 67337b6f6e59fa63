// `export`, `test --mapping` and `conform --tla`: the link to specifications that other tools evaluate.
#pragma once

#include "cli/foreign/verbs.hpp"

namespace parley::cli {

struct SpecCommand {
  std::string format = "jsonl";
  std::filesystem::path mapping;  // empty: none
  std::filesystem::path tla;      // empty: none
  std::string tlc;

  bool applies_to(const Command& command) const { return command.verb == "export" || !mapping.empty() || !tla.empty(); }
};

// REQUIRES: given.applies_to(command).
int run_spec_verb(const Command& command, const SpecCommand& given, const ForeignCommand& program,
                  const std::atomic<bool>& stop);

}  // namespace parley::cli
