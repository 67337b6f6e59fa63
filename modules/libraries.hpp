// What a run depends on besides its own code: programs, shared libraries and named files. Work that is resumed must
// have the same.
#pragma once

#include <filesystem>
#include <string>

#include <nlohmann/json.hpp>

#include "support/function_ref.hpp"

namespace parley::modules {

// As a shell finds it. Empty if it is not on the path.
std::filesystem::path program_on_path(const std::string& program);

// Its name among the digests of a campaign.
inline constexpr const char* kLibrariesDigest = "a library that it loads";

// Of all that the dynamic loader finds for that file, but for Parley's own. Empty for a script.
std::string digest_of_libraries(const std::filesystem::path& file);

// Replaces the files that an experiment names by their digests. Its reader has copied small files into the document,
// and made the paths of the others absolute.
nlohmann::json with_digests_of_files(nlohmann::json document, FunctionRef<std::string(const std::string&)> digest);
nlohmann::json with_digests_of_files(nlohmann::json document);

}  // namespace parley::modules
