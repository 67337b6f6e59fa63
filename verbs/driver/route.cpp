#include "verbs/driver/route.hpp"

#include "experiment/merge.hpp"
#include "protocols/core/hash.hpp"

namespace parley::driver {

const PropertyVerdict* first_undecided(const std::vector<PropertyVerdict>& verdicts) {
  for (const PropertyVerdict& one : verdicts)
    if (experiment::gravity_of(one, experiment::MergedParts::kSamples) == experiment::Gravity::kUndecided) return &one;
  return nullptr;
}

std::uint32_t feature_of_line(std::string_view line) {
  constexpr int kMostWords = 12;
  std::string kept;
  for (int words = 0; words < kMostWords && !line.empty();) {
    const std::string_view word = line.substr(0, line.find_first_of(" \t\"',:=/{}[]()"));
    line.remove_prefix(std::min(word.size() + 1, line.size()));
    if (word.empty() || word.find_first_of("0123456789") != std::string_view::npos) continue;
    kept += word;
    ++words;
  }
  return static_cast<std::uint32_t>(hash64(kept));
}

}  // namespace parley::driver
