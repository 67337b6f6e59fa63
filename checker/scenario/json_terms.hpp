// Between terms and the JSON of other programs.
#pragma once

#include <optional>

#include "checker/scenario/term.hpp"

namespace parley::scenario {

// What an object in a form of the Informal Trace Format stands for: {"tag": "Held", "value": 2} is Held{value: 2}, and
// {"#set": [1]} is {1}. Nothing for any other term.
std::optional<Term> itf_meaning(const Term& object);

// Whether the key of an object stands for this word. Keys are strings, whatever they stand for.
bool spells(const Term& key, const Term& pattern);

// A name becomes a string, a set an array, and Held{value: 2} a variant as above. A map with compound keys is a #map.
std::string json_of(const Term& term);

}  // namespace parley::scenario
