// The handlers in a folder of C++, for checker/derive.
#pragma once

#include <filesystem>
#include <memory>

#include "checker/derive/handlers.hpp"
#include "experiment/experiment.hpp"
#include "net/world/scope.hpp"

namespace parley::targets {

// Compiles the symbolic build. What prevents a proof is thrown by begin().
// REQUIRES: the plain build is loaded, and the experiment is valid.
std::unique_ptr<derive::Handlers> compiled_handlers(const std::filesystem::path& folder, const Experiment& experiment,
                                                    const std::atomic<bool>* stop);

// What a proof of them leaves out or trusts, beyond that of any language.
world::Scope scope_of_compiled_handlers(const Experiment& experiment);

}  // namespace parley::targets
