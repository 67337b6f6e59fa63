#include "studies/shared_randomness/ring_families.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace parley::shared_randomness {
namespace {

constexpr std::uint32_t kUnnamed = UINT32_MAX;

// The word from `start` on, its letters named in the order in which they appear.
Sources named_from(const Sources& word, std::size_t start) {
  Sources names(word.size(), kUnnamed);
  Sources named;
  std::uint32_t next = 0;
  for (std::size_t place = 0; place < word.size(); ++place) {
    std::uint32_t& name = names[word[(start + place) % word.size()]];
    if (name == kUnnamed) name = next++;
    named.push_back(name);
  }
  return named;
}

bool is_first_rotation(const Sources& word) {
  for (std::size_t start = 1; start < word.size(); ++start)
    if (named_from(word, start) < word) return false;
  return true;
}

// All words of n letters with each letter `most` times at most, letters named in the order in which they appear.
void add_words(std::uint32_t n, std::uint32_t most, Sources& begun, std::vector<Sources>& all) {
  if (begun.size() == n) {
    if (is_first_rotation(begun)) all.push_back(begun);
    return;
  }
  const std::uint32_t fresh = begun.empty() ? 0 : 1 + *std::max_element(begun.begin(), begun.end());
  for (std::uint32_t letter = 0; letter <= fresh; ++letter) {
    if (std::count(begun.begin(), begun.end(), letter) == most) continue;
    begun.push_back(letter);
    add_words(n, most, begun, all);
    begun.pop_back();
  }
}

std::vector<Sources> words(Sharing sharing, std::uint32_t n) {
  if (sharing == Sharing::kAllButOne) return {ring_all_but_one(n).labels};
  std::vector<Sources> all;
  Sources begun;
  add_words(n, sharing == Sharing::kAlone ? 1 : sharing == Sharing::kPairs ? 2 : 3, begun, all);
  std::reverse(all.begin(), all.end());
  return all;
}

}  // namespace

Family ring_family(Sharing sharing, std::uint32_t least, std::uint32_t most) {
  Family family;
  for (std::uint32_t n = least; n <= most; ++n)
    for (Sources& word : words(sharing, n)) family.push_back({oriented_ring(n), std::move(word)});
  return family;
}

LabelledNetwork ring_alone(std::uint32_t n) {
  Sources sources(n);
  std::iota(sources.begin(), sources.end(), 0U);
  return {oriented_ring(n), std::move(sources)};
}

LabelledNetwork ring_all_but_one(std::uint32_t n) {
  Sources sources(n, 1);
  sources[0] = 0;
  return {oriented_ring(n), std::move(sources)};
}

}  // namespace parley::shared_randomness
