#include "support/text_file.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <utility>

#include "support/document_file.hpp"
#include "support/error.hpp"

namespace parley::support {
namespace {

bool has_utf16_mark(std::string_view bytes) {
  return bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff");
}

std::string decode_utf16(std::string_view bytes) {
  const std::size_t high = bytes.front() == '\xff' ? 1 : 0;
  const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(bytes[at]); };
  std::u16string units;
  for (std::size_t at = 2; at + 1 < bytes.size(); at += 2)
    units += static_cast<char16_t>(byte(at + high) << 8 | byte(at + 1 - high));
  return to_utf8(units);
}

}  // namespace

std::string to_utf8(std::u16string_view units) {
  constexpr std::array<char32_t, 4> kLeadBytes{0, 0xc0, 0xe0, 0xf0};
  std::string text;
  for (std::size_t at = 0; at < units.size(); ++at) {
    char32_t code = units[at];
    if ((code & 0xfc00) == 0xd800 && at + 1 < units.size() && (units[at + 1] & 0xfc00) == 0xdc00)
      code = 0x10000 + ((code & 0x3ff) << 10) + (units[++at] & 0x3ffU);
    unsigned following = (code >= 0x80 ? 1U : 0U) + (code >= 0x800 ? 1U : 0U) + (code >= 0x10000 ? 1U : 0U);
    text += static_cast<char>(kLeadBytes.at(following) | code >> (6 * following));
    while (following-- > 0) text += static_cast<char>(0x80 | (code >> (6 * following) & 0x3f));
  }
  return text;
}

std::string normalize_text(std::string bytes) {
  if (has_utf16_mark(bytes)) bytes = decode_utf16(bytes);
  if (bytes.starts_with("\xef\xbb\xbf")) bytes.erase(0, 3);
  std::size_t size = std::min(bytes.find('\r'), bytes.size());
  for (std::size_t at = size; at < bytes.size(); ++at)
    if (bytes[at] != '\r' || bytes[at + 1] != '\n') bytes[size++] = bytes[at] == '\r' ? '\n' : bytes[at];
  bytes.resize(size);
  return bytes;
}

std::string read_text_file(const std::filesystem::path& path, std::size_t max_mib) {
  const auto require = [&](bool condition, const std::string& expectation) {
    if (!condition) throw InputError(path.string(), "", expectation);
  };
  const std::string limit = "expected a file of at most " + std::to_string(max_mib) + " MiB";
  std::error_code error;
  require(!std::filesystem::is_directory(path, error), "expected a file, found a folder");
  require(!faults::is_idle_pipe(path), "expected a file, found a pipe");
  std::ifstream in(path, std::ios::binary);
  require(in.is_open(), "expected a readable file, found none");
  std::string bytes;
  if (const std::uintmax_t size = std::filesystem::file_size(path, error); !error) {
    require(size <= max_mib << 20, limit);
    bytes.reserve(size);
  }
  std::array<char, 1 << 14> block{};
  while (in.read(block.data(), block.size()), in.gcount() > 0) {
    const std::string_view piece(block.data(), static_cast<std::size_t>(in.gcount()));
    bytes += piece;
    require(bytes.size() <= max_mib << 20, limit);
    require(has_utf16_mark(bytes) || piece.find('\0') == std::string_view::npos,
            "expected text, found a NUL byte; decompress the file or save it as UTF-8");
  }
  require(!in.bad(), "expected a readable file; reading it failed");
  return normalize_text(std::move(bytes));
}

std::string_view trim(std::string_view text) {
  const auto is_space = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
  while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
  return text;
}

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(line.size() + 1, text.size()));
  return line;
}

}  // namespace parley::support
