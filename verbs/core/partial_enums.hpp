// An adversary that may have lacked some enumerators of a message (protocols/core/names.hpp) proves nothing.
#pragma once

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"

namespace parley::verbs {

enum class AdversaryOf : std::uint8_t { kExplore, kAttack };

// Turns `holds` into `unknown` if that search of the experiment has such an adversary.
VerbResult require_whole_enums(const Experiment& experiment, AdversaryOf search, VerbResult result);

}  // namespace parley::verbs
