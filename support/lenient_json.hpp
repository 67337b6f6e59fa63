// Members of JSON that is only shown. Whatever is missing or has another type is empty.
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

namespace parley::support {

inline const nlohmann::json& member_or_null(const nlohmann::json& object, std::string_view name) {
  static const nlohmann::json null;
  const auto found = object.find(name);
  return found == object.end() ? null : *found;
}

inline std::string text_or_empty(const nlohmann::json& object, std::string_view name) {
  const nlohmann::json& member = member_or_null(object, name);
  return member.is_string() ? member.get<std::string>() : std::string();
}

}  // namespace parley::support
