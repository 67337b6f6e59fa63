// A YAML document as a tree with line numbers, read by libyaml. Aliases and merge keys are resolved.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace parley::deploy::hosts {

struct YamlNode {
  enum class Kind : std::uint8_t { kNull, kScalar, kTagged, kList, kMapping };  // kTagged: a scalar such as !vault

  Kind kind = Kind::kNull;
  std::size_t line = 0;
  std::string key = {};  // in the mapping above
  std::string text = {};
  std::vector<YamlNode> children = {};  // in the file's order; of equal keys, the last
};

// Throws InputError, also for a second document.
YamlNode parse_yaml(std::string_view text, const std::string& file);

}  // namespace parley::deploy::hosts
