// Compiles a user's folder a second time, with symbolic types (checker/derive/cpp/runtime.hpp).
#pragma once

#include "targets/protocol/proofs/source_places.hpp"

namespace parley::targets {

// The shared object, from the cache if it is there. Throws NotDerivable if the folder does not compile so, or if its
// code could get past those types; EnvironmentError and BuildInterrupted as other builds do.
std::filesystem::path symbolic_build_of(const modules::SourceFolder& folder, SourcePlaces& places);

}  // namespace parley::targets
