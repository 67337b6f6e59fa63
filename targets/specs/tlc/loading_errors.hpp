// The part of TLC's output that is about reading the modules and the configuration.
#pragma once

#include "models/finite/spec.hpp"
#include "support/error.hpp"
#include "targets/specs/options.hpp"
#include "targets/specs/tlc/messages.hpp"

namespace parley::targets::tlc {

// Editors learn from it where the modules are.
void tell_modules(const finite::Spec& spec, const Messages& messages);

// For the error that SpecJob has thrown. The status says which stage has failed, so this repeats the stages.
Status tell_loading_error(const InputError& error, const Command& command, const Messages& messages,
                          const std::atomic<bool>& stop);

}  // namespace parley::targets::tlc
