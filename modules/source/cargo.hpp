// Builds a protocol in Rust.
#pragma once

#include <filesystem>

namespace parley::modules {

// The one program of the crate in `folder`. `source` is that folder, or a file that the program must contain.
// Throws InputError, or as run_tools does.
std::filesystem::path built_by_cargo(const std::filesystem::path& folder, const std::filesystem::path& source);

}  // namespace parley::modules
