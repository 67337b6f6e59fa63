// The target of the cases that studies leave. A study itself is an experiment, which the protocol target opens.
// run_study.hpp carries out a study, or a case again.
#pragma once

#include "targets/core/target.hpp"

namespace parley::targets {

extern const TargetType kStudyTarget;

// The entry point. Throws InputError.
Target open_study_case(Command command);

}  // namespace parley::targets
