// The options of `verify`.
#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace parley::verbs {

struct VerifyCommand {
  std::vector<std::string> specs;  // also of `synthesize`
  std::string resilience;
  std::filesystem::path certificate;  // empty: none
  bool tightest = false;
  bool vacuity = false;
  bool infer = false;
  std::optional<std::size_t> depth;  // also of the other verbs on a specification
};

}  // namespace parley::verbs
