// A common coin has one value in a run, whoever tosses it. So a search is made once for each combination of values.
#pragma once

#include "checker/explore/options.hpp"
#include "support/function_ref.hpp"

namespace parley::explore {

// Calls `search` with ExploreOptions::coins set, and merges its results. Each property keeps its first trace.
ExploreResult search_each_coin(std::uint32_t servers, ExploreOptions options,
                               FunctionRef<ExploreResult(const ExploreOptions&)> search);

}  // namespace parley::explore
