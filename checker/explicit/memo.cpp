#include "checker/explicit/memo.hpp"

namespace parley::finite {

void Memo::review(std::size_t& spare) {
  constexpr std::uint32_t kLeast = 4;
  constexpr std::uint32_t kOnTrial = 1 << 12;
  constexpr std::uint32_t kMost = 1 << 16;
  if (is_futile()) return static_cast<void>(missed_ = 0);
  const bool is_poor = capacity_ >= kOnTrial && asked_ * 4 < std::uint64_t{missed_} * 5;
  const bool is_ample = capacity_ >= kMost || asked_ > std::uint64_t{missed_} * (capacity_ < kOnTrial ? 200 : 20);
  poor_reviews_ = is_poor ? poor_reviews_ + 1 : 0;
  asked_ = missed_ = 0;
  if (is_futile()) capacity_ = kLeast * kLeast;  // enough for repeated use within one state
  const std::size_t more = 3 * table_.size() * sizeof(Word);
  if (is_poor || is_ample || more > spare) return;
  const std::size_t count = cells_.size();
  const std::uint32_t larger = std::max(kLeast, capacity_ * 4);
  const std::vector<Word> old = std::exchange(table_, std::vector<Word>(larger * (count + 1)));
  spare -= more;
  capacity_ = larger;
  entries_ = table_.data();
  for (const Word* entry = old.data(); entry != old.data() + old.size(); entry += count + 1)
    if (entry[count] != kNoWord) std::copy_n(entry, count + 1, place(count, [&](std::size_t at) { return entry[at]; }));
}

}  // namespace parley::finite
