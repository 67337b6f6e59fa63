// Parley's evaluator for conform --tla.
#pragma once

#include <atomic>
#include <filesystem>

#include "checker/finite/explicit/follow_runs.hpp"
#include "targets/specs/options.hpp"
#include "verbs/command/listener.hpp"

namespace parley::targets {

// `module` has its .cfg file beside it, and `class_path` the folders of the other modules. The listener may be null.
// Throws InputError.
finite::FollowedRuns follow_in_spec(const std::filesystem::path& module, const std::string& class_path,
                                    const finite::RunsToFollow& runs, const std::atomic<bool>& stop,
                                    verbs::Listener* listener);

struct SpecsPlugin : SpecsTarget {
  decltype(&follow_in_spec) follow = follow_in_spec;
};

}  // namespace parley::targets
