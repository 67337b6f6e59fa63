// The frame, the style and the parts that all pages share.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace parley::explain {

// A self-contained page. The title is text, and the body is HTML.
std::string page_html(const std::string& title, const std::string& body);

// The same without the heading, and in a style of its own.
std::string bare_page_html(const std::string& title, std::string_view style, const std::string& body);

// The verdicts of results as --json writes them, and a path as a link has it.
std::string verdict_table(const std::vector<nlohmann::json>& results);
std::string page_url(const std::string& path);

// Reads the results, traces and findings of a folder, in order of name. Throws

// The page of the trace viewer: NAME.html, for NAME.trace.jsonl.
std::string viewer_name(const std::filesystem::path& trace_file);

}  // namespace parley::explain
