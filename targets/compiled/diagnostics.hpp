// Reduces a compiler's template trace to the rule of Parley that the protocol breaks, and the place that breaks it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace parley::cli {

// Returns `output` itself if the first error is an ordinary one. `headers` are the user's.
std::string shorten_diagnostics(const std::string& output, const std::vector<std::filesystem::path>& headers);

}  // namespace parley::cli
