// Refinement mappings from a protocol to its threshold automaton or first-order model.
// The headers below are supported (docs/public-api.md).
#pragma once

#include "models/maps/projection.hpp"
#include "models/maps/state_view.hpp"
#include "models/refinements/refinement.hpp"
#include "parley/protocol.hpp"
