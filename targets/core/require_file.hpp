// A missing file is the plainest error, so it is reported before those that would follow from it.
#pragma once

#include <filesystem>

#include "support/error.hpp"

namespace parley::targets {

inline void require_file(const std::filesystem::path& file) {
  if (std::error_code absent; !exists(file, absent))
    throw InputError(file.string(), "", "expected a readable file, found none");
}

}  // namespace parley::targets
