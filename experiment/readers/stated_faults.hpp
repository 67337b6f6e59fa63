// Faults as people state them: "t of them, from second 10". Such an entry fits every size of a sweep.
#pragma once

#include <filesystem>

#include <nlohmann/json.hpp>

namespace parley::experiment {

// Rewrites /faults with one entry for each process, and with ticks for seconds, which is what nodes and traces get.
// Throws InputError.
void list_faults(nlohmann::json& document, const std::filesystem::path& name);

}  // namespace parley::experiment
