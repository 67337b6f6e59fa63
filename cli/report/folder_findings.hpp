// The findings in a folder, told by their files, so that one shows even if its result is gone.
#pragma once

#include "cli/report/page.hpp"

namespace parley::cli {

// Of the folder and those below it, without what has moved aside. Each links its page, or else its first file.
std::vector<PageLink> findings_of_folder(const std::filesystem::path& folder);

}  // namespace parley::cli
