// The options of `conform` and `attack --conform`.
#pragma once

#include <filesystem>

namespace parley::verbs {

struct ConformCommand {
  std::filesystem::path model;  // empty: the protocol's own
};

}  // namespace parley::verbs
