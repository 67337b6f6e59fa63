// Validator sets as chains publish them: a CometBFT genesis file or answer to /validators, or a table.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

namespace parley::experiment {

// The weights in the file's order. `column` is a table's heading; empty: the usual ones. Throws InputError.
std::vector<std::uint64_t> parse_stake(std::string_view text, const std::string& file, const std::string& column = {});

// Replaces {"file": ...} at /parameters/stake with its weights, so that traces and hosts need no file. Adds n and the
// largest t below a third where they are missing. Throws InputError.
void list_stake(nlohmann::json& document, const std::filesystem::path& name);

}  // namespace parley::experiment
