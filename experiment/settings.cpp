#include "experiment/settings.hpp"

#include <algorithm>

#include "experiment/document.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"

namespace parley::experiment {
namespace {

using nlohmann::json;

// Whether a list on the way of `pointer` would be filled up with nulls to reach an index behind its end.
bool leaves_gap(const json& document, json::json_pointer pointer) {
  for (; !pointer.empty(); pointer.pop_back()) {
    const json::json_pointer parent = pointer.parent_pointer();
    if (!document.contains(parent) || !document[parent].is_array() || pointer.back() == "-") continue;
    const std::string& index = pointer.back();
    const bool number = !index.empty() && index.find_first_not_of("0123456789") == std::string::npos;
    if (!number || index.size() > 9 || std::stoul(index) > document[parent].size()) return true;
  }
  return false;
}

}  // namespace

std::string path_of_setting(const std::string& setting) {
  return setting.substr(0, setting.find('=')).substr(setting.starts_with('/') ? 1 : 0);
}

void apply_setting(json& document, const std::string& setting) {
  const std::size_t equals = setting.find('=');
  if (equals == std::string::npos || equals == 0)
    throw InputError("--set", setting, "expected path=value, such as n=7 or network/loss=0.1");
  if (std::string path = path_of_setting(setting); path.find('.') < path.find('/')) {
    std::ranges::replace(path, '.', '/');
    throw InputError("--set", setting, "expected slashes in the path, as in " + path + setting.substr(equals));
  }
  const std::string text = setting.substr(equals + 1);
  const auto refuse = [&setting] {
    throw InputError("--set", setting, "expected a path to a member that is there or can be added");
  };
  const auto levels = std::count(setting.begin(), setting.begin() + static_cast<std::ptrdiff_t>(equals), '/');
  if (levels > support::kDeepestDocument || support::nests_deeper_than(text, support::kDeepestDocument)) refuse();
  try {
    static_cast<void>(json(setting).dump());  // throws where it is no UTF-8
    json value = json::parse(text, nullptr, false);
    if (value.is_discarded()) value = text;
    const json::json_pointer pointer("/" + path_of_setting(setting));
    if (leaves_gap(document, pointer)) refuse();
    document[pointer] = std::move(value);
  } catch (const json::exception&) {
    refuse();
  }
}

}  // namespace parley::experiment
