#include "models/readers/tla/tla_config.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <set>

#include "models/readers/tla/cfg_reader.hpp"
#include "models/readers/tla/tla_meaning.hpp"
#include "support/error.hpp"

namespace parley {
namespace {

// What was expected in its place, or null if it has been added.
const char* add_configured_constant(const CfgEntry& entry, const TlaModule& module, TlaConfig& config) {
  using enum CfgValue::Form;
  const CfgValue& value = entry.value;
  const auto name = std::ranges::find(module.constants, entry.name, &Token::text);
  const auto has_name = [&](const TlaDefinition& other) { return other.name.text == entry.name; };
  if (!entry.replacement.empty() || !entry.module.empty()) return "'=' and a value, and no substitution '<-'";
  if (name == module.constants.end()) {  // "p1 = p1" only introduces a name, for use in the set of processes
    const bool is_new =
        value.form == kName && value.text == entry.name && std::ranges::none_of(module.definitions, has_name);
    return is_new ? nullptr : "a constant of the module";
  }
  if (name->text != kTlaProcesses) {
    config.constants.push_back({name->text, value.number});
    return value.form == kNumber && value.number >= 0 ? nullptr : "a constant with a natural number";
  }
  std::set<std::tuple<CfgValue::Form, std::int64_t, std::string_view>> members;
  for (const CfgValue& one : value.elements) members.emplace(one.form, one.number, one.text);
  config.constants.push_back({kTlaProcessCount, std::ssize(members)});
  return value.form == kSet && !members.contains({kSet, 0, ""}) ? nullptr : "a set of processes";
}

}  // namespace

TlaConfig parse_tla_config(std::string_view text, std::string_view file_name, const TlaModule& module) {
  TlaConfig config;
  for (const CfgEntry& entry : read_cfg(text, file_name)) {
    const std::string& keyword = entry.keyword;
    const auto refusal = [&](std::string_view what) {
      return InputError(file_name, place_of(entry.start),
                        fmt::format("expected {}, found {} '{}'", what, keyword, entry.name));
    };
    const auto definition = [&] {
      for (const TlaDefinition& candidate : module.definitions)
        if (candidate.parameters.empty() && candidate.name.text == entry.name) return candidate.name;
      throw refusal("a definition of the module without parameters");
    };
    if (keyword == "SPECIFICATION" || keyword == "INIT" || keyword == "NEXT") {
      std::optional<Token>& slot = keyword == "INIT"   ? config.init
                                   : keyword == "NEXT" ? config.next
                                                       : config.specification;
      if (std::exchange(slot, definition()) || (config.specification && (config.init || config.next)))
        throw refusal("one SPECIFICATION, or one INIT and one NEXT");
    } else if (keyword == "INVARIANT" || keyword == "PROPERTY") {
      (keyword == "PROPERTY" ? config.properties : config.invariants).push_back(definition());
    } else if (keyword == "CONSTANT") {
      if (const char* expected = add_configured_constant(entry, module, config)) throw refusal(expected);
    } else if (keyword != "CHECK_DEADLOCK") {
      throw refusal("SPECIFICATION, INIT, NEXT, INVARIANT, PROPERTY or CONSTANT");
    } else if (entry.name != "FALSE") {
      throw refusal("CHECK_DEADLOCK FALSE (deadlock is not checked)");
    }
  }
  return config;
}

}  // namespace parley
