// How many integers a gap needs, if the code compares integers of that gap with each other. One is not enough then.
//
// 1. A gap needs two, as agreement does. A listed integer serves as the second if the code treats it like one.
// 2. A gap needs one more as long as further integers let a comparison of the user's end in a new way, or bring it
//    nearer to that. Such code tells three integers apart, or counts them. A count that no comparison shows is refused
//    (procession.hpp).
// 3. Votes may be split among still more, so the last integer stands for all those (Twins in words.hpp).
#pragma once

#include "checker/derive/cpp/scout.hpp"

namespace parley::derive::cpp {

struct OpenGaps {
  std::vector<Gap> compared;  // with each other. The first integer of each is listed
  std::vector<Gap> indexes;   // an array may tell their integers apart with no comparison, so step 2 applies
  // No integer of these is listed. A table or a clamp may set them apart from all that are, with no comparison.
  std::vector<Gap> unlisted;
};

// Throws NotDerivable.
Coverage with_further_integers(const Code& code, Integers listed, const OpenGaps& gaps);

}  // namespace parley::derive::cpp
