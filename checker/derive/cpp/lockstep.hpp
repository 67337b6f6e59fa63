// A proof is about the symbolic build, and all else runs the plain one. This tests that they are one program.
//
// One process of each build gets the same random inputs. They come in bursts: one message from many senders in a row,
// so that counts pass their thresholds. At each step the records pick the symbolic path, whose effects must be those of
// the plain handler. Then both monitors hear the outputs of such walks, and a property that fails in the plain one must
// fail on some path. This needs no list of what may tell the builds apart, but it sees only the states that it reaches.
#pragma once

#include "checker/derive/cpp/machine.hpp"
#include "protocols/core/erased.hpp"

namespace parley::derive::cpp {

// Throws NotDerivable, also if the builds differ. Earlier instances get more walks.
// REQUIRES: there are instances, and each is valid and within the resilience of `code`.
void require_equal_builds(const Code& code, std::vector<std::int64_t> integers,
                          std::span<const ErasedConfig> instances);

}  // namespace parley::derive::cpp
