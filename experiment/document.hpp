// The documents that verbs read. Errors name the file, the path in it and what was expected there.
#pragma once

#include "support/document_file.hpp"
#include "support/place.hpp"

// Most folders use it.
namespace parley {
using support::Place;
}  // namespace parley
