// TLC's command line.
#pragma once

#include <span>

#include "targets/specs/options.hpp"

namespace parley::targets::tlc {

struct Dump {
  std::filesystem::path file;  // empty: none
  bool is_graph = false;
  bool has_colors = false;
  bool has_labels = false;
};

struct Arguments {
  Command command;  // of the same search by explore or simulate
  bool wants_help = false;
  bool is_tool = false;
  bool simulates = false;
  bool continues = false;
  bool has_coverage = false;
  bool shows_only_changes = false;
  bool shows_warnings = true;
  Dump dump;
  std::vector<std::pair<std::string, std::filesystem::path>> trace_files;  // by format
  std::vector<std::string> warnings;                                       // of options that are not followed
};

// Throws InputError, also for an option that cannot be honoured.
Arguments read_arguments(std::span<const std::string> words);

std::string_view usage();

}  // namespace parley::targets::tlc
