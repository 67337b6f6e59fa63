// The files of the page, compiled in (cli/CMakeLists.txt).
#pragma once

#include <string_view>

namespace parley::targets {

extern const std::string_view kWalkHtml;
extern const std::string_view kWalkCss;
extern const std::string_view kWalkJs;

}  // namespace parley::targets
