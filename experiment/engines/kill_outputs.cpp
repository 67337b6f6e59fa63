#include "experiment/engines/kill_outputs.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

namespace parley::cli {

void check_kills(const Experiment& experiment, const std::vector<std::string_view>& names) {
  if (names.empty()) return;
  for (std::size_t at = 0; at < experiment.deploy.kills.size(); ++at) {
    const std::string& wanted = experiment.deploy.kills[at].on_output;
    const auto begins = [&](std::string_view name) { return wanted.starts_with(name); };
    if (std::any_of(names.begin(), names.end(), begins)) continue;
    const faults::Place document = experiment.place();
    document.require("deploy").require("kills").elements().at(at).fail_at(
        "on_output", fmt::format("expected {}, found {}", fmt::join(names, " or "), wanted));
  }
}

}  // namespace parley::cli
