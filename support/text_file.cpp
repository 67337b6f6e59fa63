#include "support/text_file.hpp"

#include <algorithm>
#include <utility>

#include <boost/locale/encoding_utf.hpp>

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
  return boost::locale::conv::utf_to_utf<char>(units);
}

}  // namespace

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
  bool is_first = true;
  bool is_utf16 = false;
  return normalize_text(read_file(path, max_mib, [&](std::string_view piece) {
    if (std::exchange(is_first, false)) is_utf16 = has_utf16_mark(piece);
    if (!is_utf16 && piece.contains('\0'))
      throw InputError(path.string(), "", "expected text, found a NUL byte; decompress the file or save it as UTF-8");
  }));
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
