// Reduces a compiler's template trace to the rule of Parley that the protocol breaks, and the place that breaks it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace parley::modules {

// A source file whose errors name every refused field of that protocol.
std::string source_naming_refused_fields(const std::filesystem::path& protocol);

// Returns `output` itself if the first error is an ordinary one. `headers` are the user's.
std::string shorten_diagnostics(const std::string& output, const std::vector<std::filesystem::path>& headers);

// Names the missing functions or libraries, and where to add them. Returns `output` itself for any other error.
std::string shorten_link_errors(const std::string& output);

}  // namespace parley::modules
