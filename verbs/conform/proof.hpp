// Finds the first-order model of a protocol: the .pyv file with a comment line `# Protocol: NAME`.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "checker/conform/first_order/executable_model.hpp"
#include "models/refinements/refinement.hpp"

namespace parley::verbs {

struct Proof {
  std::filesystem::path file;
  std::string scope;  // its `# Scope:` lines
};

// Searches the folder of `source` (--source), or the built-in models if that is empty. Loads no module.
std::optional<Proof> proof_of(std::string_view protocol, const std::filesystem::path& source);

// Null if the protocol has none. REQUIRES: it is loaded.
const Refinement* refinement_of(std::string_view protocol);

// What to do about a protocol that lacks the mapping that was asked for. REQUIRES: it is loaded.
std::string advice_on_mapping(std::string_view protocol);

// A model, ready to check runs of one protocol.
struct MappedModel {
  const Refinement* refinement = nullptr;
  conform::ExecutableModel model;
};

// An empty `file` stands for proof_of(protocol, source). Throws InputError. REQUIRES: the protocol is loaded.
MappedModel read_mapped_model(std::string_view protocol, std::filesystem::path file,
                              const std::filesystem::path& source);

}  // namespace parley::verbs
