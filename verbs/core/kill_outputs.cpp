#include "verbs/core/kill_outputs.hpp"

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace parley::verbs {
namespace {

// How the text of such a value begins (protocols/core/reflect/print.cpp). It is empty if that varies.
std::vector<std::string_view> beginnings_of(const reflect::Type& type) {
  if (type.kind == reflect::Kind::kStruct) return {type.name};
  if (type.kind == reflect::Kind::kPair || type.kind == reflect::Kind::kSequence) return {"["};
  if (type.kind == reflect::Kind::kSigned) return beginnings_of(*type.parts[0]);
  if (type.kind != reflect::Kind::kVariant) return {""};
  std::vector<std::string_view> all;
  for (const reflect::Type* alternative : type.parts)
    std::ranges::copy(beginnings_of(*alternative), std::back_inserter(all));
  return all;
}

}  // namespace

void check_kills(const Experiment& experiment, const reflect::Type& output) {
  const std::vector<std::string_view> names = beginnings_of(output);
  for (std::size_t at = 0; at < experiment.deploy.kills.size(); ++at) {
    const std::string& wanted = experiment.deploy.kills[at].on_output;
    const auto begins = [&](std::string_view name) { return wanted.starts_with(name); };
    if (std::any_of(names.begin(), names.end(), begins)) continue;
    const support::Place document = experiment.place();
    const char* hint = std::ranges::count(names, "[") > 0 ? "; the text of a tuple or list begins with [" : "";
    document.require("deploy").require("kills").elements().at(at).fail_at(
        "on_output", fmt::format("expected {}, found {}{}", fmt::join(names, " or "), wanted, hint));
  }
}

bool waits_for(const experiment::Kill& kill, std::string_view output) {
  if (!output.starts_with(kill.on_output)) return false;
  const auto is_in_name = [](unsigned char letter) { return std::isalnum(letter) != 0 || letter == '_'; };
  const std::size_t end = kill.on_output.size();
  return end == 0 || end == output.size() || !std::ranges::all_of(output.substr(0, end + 1), is_in_name);
}

}  // namespace parley::verbs
