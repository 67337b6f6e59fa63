// Loads the protocol that --source names, in any language. Loading throws InputError.
#pragma once

#include "modules/compiled/build_options.hpp"

namespace parley::targets {

bool is_cpp_source(const std::filesystem::path& source);

// Builds C++, Go or Rust first.
void load_user_source(const std::filesystem::path& source, const modules::BuildOptions& options);

}  // namespace parley::targets
