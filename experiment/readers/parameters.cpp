#include "experiment/readers/parameters.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace parley::cli::parameters_detail {

std::string enumerator_word(std::string_view name) {
  std::string word;
  for (const char c : name) {
    const bool capital = c >= 'A' && c <= 'Z';
    if (capital && !word.empty()) word += '_';
    word += capital ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return word;
}

std::int64_t read_signed(const Place& place, std::int64_t least, std::int64_t most) {
  const nlohmann::json& json = place.json();
  if (json.is_number_unsigned()) return static_cast<std::int64_t>(place.whole(0, static_cast<std::uint64_t>(most)));
  const bool fits = json.is_number_integer() && json.get<std::int64_t>() >= least;
  if (!fits) place.fail(fmt::format("expected a whole number from {} to {}", least, most));
  return json.get<std::int64_t>();
}

std::size_t read_word(const Place& place, const std::vector<std::string>& words) {
  const std::string word = place.text();
  std::vector<std::string> known;
  for (std::size_t index = 0; index < words.size(); ++index) {
    if (words[index].empty()) continue;
    if (words[index] == word) return index;
    known.push_back(words[index]);
  }
  place.fail(fmt::format("expected one of {}, found \"{}\"", fmt::join(known, ", "), word));
}

void check_members(const Place& place, const std::vector<std::string_view>& known) {
  if (!place.json().is_object()) place.fail("expected an object");
  for (const auto& [name, unused] : place.json().items())
    if (std::find(known.begin(), known.end(), name) == known.end())
      Place(unused, place.file(), place.path() + "/" + name)
          .fail(fmt::format("unknown parameter; expected one of {}", fmt::join(known, ", ")));
}

}  // namespace parley::cli::parameters_detail
