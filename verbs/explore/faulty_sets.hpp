// `explore` of an experiment that leaves open who is Byzantine (/explore/faulty).
#pragma once

#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// One search for each set of so many servers, up to the first that has a counterexample; one search, of the fault
// plan's liars, where no number is given. Throws InputError when there are too many sets, or options that know one
// search alone.
VerbResult explore_faulty_sets(const ProtocolEntry& entry, const Experiment& experiment, const VerbOptions& verb);

// A short search, in which the first few sets share `verb.max_states`. REQUIRES: that and /explore/faulty are given.
VerbResult sample_faulty_sets(const ProtocolEntry& entry, const Experiment& experiment, VerbOptions verb);

}  // namespace parley::verbs
