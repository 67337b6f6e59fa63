// A run of a finite specification as text, as a page and as an ITF trace.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "checker/finite/symbolic/culprits.hpp"

namespace parley::targets {

std::string step_title(const finite::Spec& spec, const std::vector<finite::Step>& run, std::size_t step);
std::string state_text(const finite::Spec& spec, const finite::State& state);

// The first state, and what each step changes.
std::string run_text(const finite::Spec& spec, const finite::Finding& finding, const finite::Culprits& culprits);

// `frame` is the HTML of the result.
std::string run_page(const finite::Spec& spec, const finite::Finding& finding, const finite::Culprits& culprits,
                     const std::string& frame);

// With each step's action and picks, as `quint run --mbt` writes them. `origin` tells replay how to run it again.
std::string run_itf(const finite::Spec& spec, const finite::Finding& finding, const std::string& source,
                    const nlohmann::json& origin);

}  // namespace parley::targets
