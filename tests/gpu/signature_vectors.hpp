// The published signatures in data/, with their verdicts under both rules.
#pragma once

#include <fstream>
#include <sstream>

#include "gpu/backend.hpp"
#include "tests/gpu/samples.hpp"
#include "tests/source_dir.hpp"

namespace parley::gpu::vectors {

struct Case {
  std::string name;
  Bytes32 key{};
  std::vector<std::uint8_t> message;
  Bytes64 signature{};
  bool zip215 = false;
  bool libsodium = false;
};

// Lines of "name key message signature verdict [verdict under libsodium's rule]".
inline std::vector<Case> read_cases(const char* file) {
  std::ifstream in(source_dir() + "/tests/gpu/data/" + file);
  EXPECT_TRUE(in) << file;
  std::vector<Case> cases;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with('#')) continue;
    std::istringstream fields(line);
    std::string name, key, message, signature, first, second;
    fields >> name >> key >> message >> signature >> first >> second;
    const auto accepts = [](const std::string& word) { return word == "accept" || word == "valid"; };
    cases.push_back({name, array_from_hex<32>(key), message == "-" ? std::vector<std::uint8_t>{} : from_hex(message),
                     array_from_hex<64>(signature), accepts(first), accepts(second.empty() ? first : second)});
  }
  return cases;
}

// One thing to verify many times over in one batch.
class Columns {
 public:
  void add(const Bytes32& key, const Bytes64& signature, std::span<const std::uint8_t> message) {
    keys.push_back(key);
    signatures.push_back(signature);
    bytes.insert(bytes.end(), message.begin(), message.end());
    ends.push_back(bytes.size());
  }
  std::vector<std::uint8_t> verdicts(Backend& backend, Rule rule) const {
    std::vector<std::uint8_t> out(keys.size(), 7);
    EXPECT_TRUE(compute(backend, VerifyBatch{rule, keys, signatures, {bytes, ends}, out}));
    return out;
  }

  std::vector<Bytes32> keys;
  std::vector<Bytes64> signatures;
  std::vector<std::uint8_t> bytes;
  std::vector<std::size_t> ends;
};

// 14 keys by 14 R with S = 0: ZIP 215 accepts them all, libsodium none.
inline std::vector<Case> small_order_grid() {
  std::vector<std::string> encodings;
  std::ifstream in(source_dir() + "/tests/gpu/data/ed25519_small_order.txt");
  for (std::string line; std::getline(in, line);)
    if (!line.starts_with('#')) encodings.push_back(line.substr(0, 64));
  std::vector<Case> cases;
  for (const std::string& key : encodings)
    for (const std::string& r : encodings)
      cases.push_back(
          {key + r, array_from_hex<32>(key), {'Z', 'c', 'a', 's', 'h'}, array_from_hex<64>(r), true, false});
  return cases;
}

inline std::vector<Case> all_cases() {
  std::vector<Case> cases = small_order_grid();
  for (const char* file : {"ed25519_speccheck.txt", "ed25519_wycheproof.txt", "ed25519_rfc8032.txt"})
    std::ranges::copy(read_cases(file), std::back_inserter(cases));
  return cases;
}

}  // namespace parley::gpu::vectors
