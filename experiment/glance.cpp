#include "experiment/glance.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fnmatch.h>
#include <fstream>

namespace parley::experiment {

nlohmann::json header_of_trace(const std::filesystem::path& file) {
  std::string line;
  if (std::error_code absent; is_regular_file(file, absent)) std::getline(std::ifstream(file), line);
  const nlohmann::json header = nlohmann::json::parse(line, nullptr, false);
  return header.is_object() ? header : nullptr;
}

bool lists_word(std::string_view list, std::string_view word) {
  return !word.empty() && fmt::format(" {} ", list).find(fmt::format(" {} ", word)) != std::string::npos;
}

bool file_mentions(const std::filesystem::path& file, std::string_view text) {
  std::ifstream in(file);
  for (std::string line; std::getline(in, line);)
    if (line.find(text) != std::string::npos) return true;
  return false;
}

std::vector<std::filesystem::path> files_named(const std::filesystem::path& folder, const std::string& pattern) {
  std::vector<std::filesystem::path> files;
  std::error_code absent;
  for (const auto& entry : std::filesystem::directory_iterator(folder, absent))
    if (fnmatch(pattern.c_str(), entry.path().filename().c_str(), FNM_EXTMATCH) == 0 && entry.is_regular_file(absent))
      files.push_back(entry.path());
  std::ranges::sort(files);
  return files;
}

}  // namespace parley::experiment
