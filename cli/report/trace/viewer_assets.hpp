// The files of the trace viewer, compiled in (cli/CMakeLists.txt).
#pragma once

#include <string_view>

namespace parley::cli {

extern const std::string_view kViewerHtml;  // the content of the body
extern const std::string_view kViewerCss;
extern const std::string_view kViewerJs;

}  // namespace parley::cli
