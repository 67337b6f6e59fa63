// Tells a single experiment from a document that stands for several.
#pragma once

#include "experiment/document.hpp"

namespace parley::experiment {

// Such a document has "experiments" and names no protocol.
bool is_quantas(const nlohmann::json& document);

// The path of the first {"sweep": ...} within `value`.
std::optional<nlohmann::json::json_pointer> first_sweep(const nlohmann::json& value);

// Throws InputError at the first sweep of a document that must have none, and at the experiments of one of QUANTAS.
void refuse_sweep(const Place& root);

}  // namespace parley::experiment
