// The trace viewer: one self-contained page, made from a trace and its explanation without running the protocol.
// viewer.cpp joins their data with viewer.html, viewer.css and the scripts, which are compiled in (viewer_assets.hpp).
#pragma once

#include <filesystem>
#include <string>

#include <nlohmann/json.hpp>

#include "explain/explanation.hpp"
#include "explain/views/page_frame.hpp"

namespace parley::cli {

// `replay` is the command that replays the trace; `findings` is findings_to_json() of a result, or null.
std::string viewer_html(const world::Trace& trace, const explain::Explanation& explanation, const std::string& replay,
                        const nlohmann::json& findings);

// As the JSON result and the page have it.
nlohmann::json explanation_to_json(const explain::Explanation& explanation);

}  // namespace parley::cli
