// The page of a proof of handlers: the verdicts, a drawing of the derived automaton, and the source line of each rule.
#pragma once

#include <string>

#include "checker/derive/derive.hpp"
#include "experiment/result.hpp"

namespace parley::targets {

// `model_file` lies beside the page.
std::string automaton_page(const derive::Derivation& derivation, const VerbResult& result,
                           const std::string& model_file);

}  // namespace parley::targets
