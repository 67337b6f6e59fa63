// Documents in files.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "support/function_ref.hpp"

namespace parley::support {

// A pipe by a name of its own: opening it would wait for somebody at the other end. Those that a shell opens for the
// program (<(command), /dev/stdin) are none.
bool is_idle_pipe(const std::filesystem::path& path);

// Reads the file whole. Throws InputError: missing, a folder, an idle pipe, too large (64 MiB).
std::string read_file(const std::filesystem::path& path);

// The same with another limit. `inspect` sees each piece as it is read, and may throw to stop early.
std::string read_file(const std::filesystem::path& path, std::size_t max_mib,
                      FunctionRef<void(std::string_view)> inspect);

// parse_json of such a file.
nlohmann::json read_json_file(const std::filesystem::path& path);

}  // namespace parley::support
