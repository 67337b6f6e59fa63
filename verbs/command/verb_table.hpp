// This folder holds what all verbs share: the request (command.hpp), the way to reach the caller (listener.hpp) and the
// last additions to a result (settle.hpp). This header lists the verbs and what differs between them. Code asks for a
// trait, and not for the name of a verb.
#pragma once

#include <cstdint>
#include <string_view>

namespace parley::verbs {

struct VerbRow {
  enum Trait : std::uint16_t {
    kManyFiles = 1 << 0,
    kFolders = 1 << 1,     // as its files
    kWritesFile = 1 << 2,  // its argument is no input
    kOwnWords = 1 << 3,    // it reads its options itself, as another tool does
    kMpi = 1 << 4,         // ranks can share its work
    kRows = 1 << 5,        // scripts read its output as a table
    kRunsCode = 1 << 6,    // on an experiment, which code that is named alone implies
    kTakesRuns = 1 << 7,   // that were recorded
    kOfModel = 1 << 8,     // its verdicts are about a model
    kMakesRuns = 1 << 9,   // of its own, in this process
    kCampaign = 1 << 10,   // it searches within a budget, and can be resumed
    kReplays = 1 << 11,
    kMeasures = 1 << 12,  // real nodes, so no seed makes its result again
    kOffersLoad = 1 << 13,
  };

  std::string_view name;
  unsigned traits = 0;
  const char* example = "";
  const char* unused = "";      // common options, which stay accepted so that scripts can pass them to every verb
  const char* limit = nullptr;  // of its verdicts, where the engine names none

  bool has(Trait trait) const { return (traits & trait) != 0; }
};

// A row without traits for any other word.
VerbRow verb_row(std::string_view name);

}  // namespace parley::verbs
