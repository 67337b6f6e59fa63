#include "checker/explicit/memo.hpp"

namespace parley::finite {

void Memo::review(MemoSpace& space) {
  constexpr std::uint32_t kLeast = 4;
  constexpr std::uint32_t kOnTrial = 1 << 12;
  constexpr std::uint32_t kMost = 1 << 16;
  if (is_futile()) return static_cast<void>(missed_ = 0);
  const bool is_poor = capacity_ >= kOnTrial && asked_ * 4 < std::uint64_t{missed_} * 5;
  const bool is_ample = capacity_ >= kMost || asked_ > std::uint64_t{missed_} * (capacity_ < kOnTrial ? 200 : 20);
  poor_reviews_ = is_poor ? poor_reviews_ + 1 : 0;
  asked_ = missed_ = 0;
  if (is_futile()) capacity_ = kLeast * kLeast;  // enough for repeated use within one state
  const std::size_t count = cells_.size();
  const Words old(entries_, capacity_ * (count + 1));
  if (capacity_ == 0) {
    first_table_.resize((capacity_ = kLeast) * (count + 1));
    entries_ = first_table_.data();
  }
  if (old.empty() || is_poor || is_ample || 4 * old.size_bytes() > space.spare) return;
  space.spare -= 4 * old.size_bytes();
  capacity_ *= 4;
  entries_ = std::exchange(space.unused, space.unused + 4 * old.size());
  for (const Word* entry = old.data(); entry != old.data() + old.size(); entry += count + 1)
    if (entry[count] != kNoWord) std::copy_n(entry, count + 1, place(count, [&](std::size_t at) { return entry[at]; }));
}

}  // namespace parley::finite
