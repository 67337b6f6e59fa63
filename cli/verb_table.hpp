// The verbs: what runs each, and what else differs between them.
#pragma once

#include "cli/hosts/verbs.hpp"
#include "cli/servers/verbs.hpp"
#include "cli/source_options.hpp"
#include "cli/specs/verbs.hpp"
#include "targets/kinds.hpp"

namespace parley::cli {

// A command with the options of every route.
struct Invocation {
  Command command;
  ForeignCommand foreign;
  SourceCommand source;
  SpecCommand spec;
  HostsCommand hosts;
  ServersCommand servers;
};

struct VerbRow {
  enum Trait : std::uint8_t { kManyFiles = 1, kMpi = 2, kRows = 4, kMeasures = 8, kWritesFile = 16, kFolders = 32 };

  std::string_view name;
  int (*run)(const Invocation&, const std::atomic<bool>& stop) = nullptr;
  unsigned traits = 0;
  const char* example = "";
  const char* unused = "";      // common options, which stay accepted so that scripts can pass them to every verb
  const char* limit = nullptr;  // of its verdicts, where the engine names none

  bool has(Trait trait) const { return (traits & trait) != 0; }
};

// A row without traits for any other word.
VerbRow verb_row(std::string_view name);

// Chooses the route, and returns its exit status.
int dispatch(Invocation& given);

}  // namespace parley::cli
