// The options of `conform` and `attack --conform`.
#pragma once

#include <filesystem>

namespace parley::cli {

struct ConformCommand {
  std::filesystem::path model;  // empty: the protocol's own
};

}  // namespace parley::cli
