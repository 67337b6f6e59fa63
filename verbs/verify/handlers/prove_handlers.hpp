// Verdicts on a protocol's handlers for every n and t. The derived automaton may acquit, because it allows every run of
// the code. Only a run that the code has executed convicts. real_runs.hpp looks for such a run, and explore_quorums.hpp
// searches the automaton for `explore`.
#pragma once

#include <optional>

#include "checker/derive/derive.hpp"
#include "checker/smt/verify.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// As --engine: the condensed automaton, however few states a process has.
inline constexpr std::string_view kByQuorums = "quorums";

struct HandlerProof {
  VerbResult result;
  std::optional<derive::Derivation> derivation;  // none if no automaton could be derived
};

// The experiment gives the parameters, the values in messages and the properties; its size and faults are not read.
// Throws InputError.
HandlerProof prove_handlers(derive::Handlers& handlers, const Experiment& experiment, const VerifyOptions& options,
                            const VerbOptions& verb);

}  // namespace parley::verbs
