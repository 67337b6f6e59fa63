// Changes to the keys in a cluster file.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <string>

namespace parley::deploy {

void replace_key(const std::filesystem::path& cluster, std::uint32_t process, const std::string& public_key);
void revoke_keys(const std::filesystem::path& cluster, std::uint32_t process);
// Writes new keys for the common coin into the file, and returns their threshold.
std::uint32_t deal_coin(const std::filesystem::path& cluster);

}  // namespace parley::deploy
