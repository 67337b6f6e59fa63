// Text files as editors, spreadsheets and Windows shells save them.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>

namespace parley::support {

// Removes a byte order mark, converts UTF-16 to UTF-8, and turns CR LF and CR into LF.
std::string normalize_text(std::string bytes);

// The normalized content. Throws InputError if the file is unreadable, binary or larger than `max_mib`.
std::string read_text_file(const std::filesystem::path& path, std::size_t max_mib);

std::string_view trim(std::string_view text);

// Removes the first line from `text` and returns it without its LF.
std::string_view take_line(std::string_view& text);

}  // namespace parley::support
