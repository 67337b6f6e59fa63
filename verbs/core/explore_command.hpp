// The options of `explore`. They are here because VerbOptions carries them to the engines.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

namespace parley::verbs {

struct ExploreCommand {
  bool symmetry = false;
  bool reduction = false;
  bool partial_order = false;
  std::optional<std::uint64_t> max_states;
  std::filesystem::path checkpoint;  // empty: none
  bool adopt_checkpoint = false;
  std::filesystem::path spill;  // empty: none
  std::optional<std::uint64_t> walks;
  std::string liveness = "auto";
  bool serve = false;
  std::uint16_t port = 0;  // of --serve; 0: any that is free
};

}  // namespace parley::verbs
