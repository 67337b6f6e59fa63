// The documents that verbs read. Errors name the file, the path in it and what was expected there.
#pragma once

#include "support/document_file.hpp"
#include "support/place.hpp"

namespace parley::experiment {

using support::kMostWhole;
using support::Place;
using support::read_file;
using support::read_json_file;

}  // namespace parley::experiment
