// The options of `verify`. model_file.hpp reads a threshold automaton, verify_models.hpp decides its specifications,
// and concretize.hpp has the model's protocol carry out a counterexample.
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
