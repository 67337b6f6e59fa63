// `attack --conform`: a campaign that also checks each of its runs against a first-order model.
#pragma once

#include "verbs/conform/proof.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {

// Adds the verdict `conformance`. A rejection ends the campaign like a violation. Throws InputError.
VerbResult attack_with_conformance(const Experiment& experiment, const VerbOptions& verb, const MappedModel& mapped);

}  // namespace parley::verbs
