// Finds lines in a folder of C++, for the notes and the page of a proof.
#pragma once

#include <filesystem>
#include <map>

#include "checker/derive/cpp/machine.hpp"
#include "modules/compiled/source_folder.hpp"

namespace parley::targets {

class SourcePlaces final : public derive::cpp::Places {
 public:
  explicit SourcePlaces(const modules::SourceFolder& folder);

  // Failing that, the first line of the protocol's header.
  derive::SourceLine of_word(std::string_view word) override;
  // It asks addr2line, and knows nothing without that.
  std::optional<derive::SourceLine> of_stack(std::span<void* const> stack) override;
  std::optional<derive::SourceLine> of_comparison(std::span<void* const> stack) override;
  derive::SourceLine shown(derive::SourceLine place) override;
  // The first "FILE:LINE" of the folder's files in a tool's output.
  std::optional<derive::SourceLine> first_in(std::string_view output) const;

  std::filesystem::path build;  // the loaded symbolic one

 private:
  const std::string& lines_of(std::span<void* const> stack);

  std::vector<std::filesystem::path> files_;  // the protocol's header first
  std::string working_folder_ = std::filesystem::current_path() / "";
  std::map<std::string, derive::SourceLine, std::less<>> words_;
  std::map<std::vector<std::string>, std::string> stacks_;
};

}  // namespace parley::targets
