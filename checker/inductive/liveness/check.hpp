// Decides a temporal property of a first-order model. tableau.hpp turns it into formulas over one state of an extended
// model, and goals.hpp reduces its proof by a ranking (ranking.hpp) to first-order queries. lasso_search.hpp looks in
// small universes for a violating run that ends in a loop.
#pragma once

#include "checker/inductive/verify.hpp"

namespace parley::first_order {

// `proved` hold in all reachable states. Appends the certificates of a proof, and warnings about its assumptions.
Finding check_liveness(const Model& model, const Liveness& property, const std::vector<Fact>& proved,
                       const Options& options, std::vector<Certificate>& certificates,
                       std::vector<std::string>& warnings);

}  // namespace parley::first_order
