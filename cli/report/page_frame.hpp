// The frame and style of the page of results (page.hpp), for other pages that should look like it.
#pragma once

#include <string>

namespace parley::cli {

// A self-contained page. The title is text, and the body is HTML.
std::string page_html(const std::string& title, const std::string& body);

// The same without the heading, and in a style of its own.
std::string bare_page_html(const std::string& title, std::string_view style, const std::string& body);

}  // namespace parley::cli
