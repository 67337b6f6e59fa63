// The target of threshold automata. verify.cpp tells each specification's verdict as soon as it is decided, and
// verify_extras.hpp adds certificates, vacuity and the tightest resilience conditions.
#pragma once

#include "targets/core/target.hpp"

namespace parley::targets {

struct SynthesizeCommand {
  std::vector<std::string> ranges;
  std::vector<std::string> thresholds;
};

extern const TargetType kAutomatonTarget;

// The entry point. Throws InputError.
Target open_automata(Command command);

VerbOutcome verify_automata(const VerbCall& call);
VerbOutcome synthesize_thresholds(const VerbCall& call);

struct SynthesisPlugin : modules::Plugin {
  static constexpr const char* kName = "synthesis";
  decltype(&synthesize_thresholds) run = synthesize_thresholds;
};

}  // namespace parley::targets
