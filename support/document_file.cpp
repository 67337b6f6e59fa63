#include "support/document_file.hpp"

#include <array>
#include <fstream>
#include <system_error>

#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/text_file.hpp"

namespace parley::support {

bool is_idle_pipe(const std::filesystem::path& path) {
  std::error_code error;
  const std::string name = path.string();
  return std::filesystem::is_fifo(path, error) && !name.starts_with("/dev/") && !name.starts_with("/proc/");
}

std::string read_file(const std::filesystem::path& path) {
  return read_file(path, 64, [](std::string_view) {});
}

std::string read_file(const std::filesystem::path& path, std::size_t max_mib,
                      FunctionRef<void(std::string_view)> inspect) {
  const auto require = [&](bool condition, const std::string& expectation) {
    if (!condition) throw InputError(path.string(), "", expectation);
  };
  const std::string limit = "expected a file of at most " + std::to_string(max_mib) + " MiB";
  std::error_code error;
  require(!std::filesystem::is_directory(path, error), "expected a file, found a folder");
  require(!is_idle_pipe(path), "expected a file, found a pipe");
  std::ifstream in(path, std::ios::binary);
  require(in.is_open(), "expected a readable file, found none");
  std::string bytes;
  if (const std::uintmax_t size = std::filesystem::file_size(path, error); !error) {
    require(size <= max_mib << 20, limit);
    bytes.reserve(size);
  }
  // Read piece by piece: a device has no size, and may never end.
  std::array<char, 1 << 14> block{};
  while (in.read(block.data(), block.size()), in.gcount() > 0) {
    const std::string_view piece(block.data(), static_cast<std::size_t>(in.gcount()));
    bytes += piece;
    require(bytes.size() <= max_mib << 20, limit);
    inspect(piece);
  }
  require(!in.bad(), "expected a readable file; reading it failed");
  return bytes;
}

nlohmann::json read_json_file(const std::filesystem::path& path) {
  return parse_json(normalize_text(read_file(path)), path.string());
}

}  // namespace parley::support
