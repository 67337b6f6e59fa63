#include <fstream>
#include <iterator>
#include <system_error>

#include "models/readers/ta_reader.hpp"
#include "support/error.hpp"

namespace parley {
namespace {

constexpr std::uintmax_t kMaxBytes = std::uintmax_t{64} << 20;

}  // namespace

std::string read_model_text(const std::filesystem::path& path) {
  const std::string name = path.string();
  std::error_code error;
  const std::filesystem::file_status status = std::filesystem::status(path, error);
  if (!std::filesystem::exists(status)) throw InputError(name, "", "expected a model file, found nothing there");
  if (std::filesystem::is_directory(status)) throw InputError(name, "", "expected a model file, found a folder");
  if (!std::filesystem::is_regular_file(status))
    throw InputError(name, "", "expected a model file, found something that is not a regular file");
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error || size > kMaxBytes) throw InputError(name, "", "expected at most 64 MiB, found a larger file");
  std::ifstream stream(path, std::ios::binary);
  std::string text((std::istreambuf_iterator<char>(stream)), std::istreambuf_iterator<char>());
  if (!stream) throw InputError(name, "", "expected a readable file, found that it cannot be opened");
  return text;
}

}  // namespace parley
