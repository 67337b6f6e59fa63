#include "verbs/verify/model_file.hpp"

#include <system_error>

#include "support/error.hpp"

namespace parley::verbs {

ThresholdAutomaton read_model_file(const std::filesystem::path& path) {
  const std::string extension = path.extension().string();
  if (extension != ".ta" && extension != ".eta" && extension != ".tla")
    throw InputError(path.string(), "", "expected the extension .ta, .eta or .tla, found '" + extension + "'");
  const std::string text = read_model_text(path);
  if (extension != ".tla") return read_ta(text, path.string());
  const auto read = modules::plugin<TlaReader>().read;
  const std::filesystem::path config = std::filesystem::path(path).replace_extension(".cfg");
  std::error_code error;
  if (!std::filesystem::exists(std::filesystem::symlink_status(config, error)))
    return read(text, path.string(), "", "");
  return read(text, path.string(), read_model_text(config), config.string());
}

}  // namespace parley::verbs
