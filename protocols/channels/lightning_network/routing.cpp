// A payer's choice of a route. It knows all capacities and terms, its own balances, and this payment's failures.
#include <bitset>

#include "protocols/channels/lightning_network/handlers.hpp"
#include "protocols/channels/lightning_network/policy.hpp"
#include "protocols/core/scratch.hpp"

namespace parley::lightning_network {
namespace {

constexpr std::size_t kMostHops = 20;
constexpr Msat kLockCostPerBillion = 15;  // of the amount, for each block that it could be locked
constexpr Msat kMostArcCost = Msat{1} << 42;

bool could_carry(const Arc& arc, Msat amount) {
  return amount <= arc.capacity && arc.terms.allows(amount);
}

// What a search minimizes: the payer's usual mixture, or one of the sums that have a limit.
enum class Goal : std::uint8_t { kMixture, kFee, kExpiry, kHops };

// A search prices every arc that it meets. Inlined, what depends only on the amount is computed once.
[[gnu::always_inline]] inline Msat router_cost(const Config& config, Goal goal, const Terms& terms, Msat amount) {
  if (goal == Goal::kHops) return 1;
  if (goal == Goal::kExpiry) return 1 + kMostHops * terms.safe_delta();
  if (goal == Goal::kFee) return 1 + kMostHops * std::min(terms.fee(amount), kMostArcCost);
  return config.hop_cost + terms.fee(amount) + amount * kLockCostPerBillion / 1'000'000 * terms.expiry_delta / 1000;
}

// Every arc is priced for the delivered amount. Costs then add up, and the search can start from both ends.
// With `counts_on_fees`, an arc may have a minimum above that amount, in the hope that later hops' fees make up for it.
Route cheapest_route(const Step& step, const Payment& payment, Msat amount, Goal goal, bool counts_on_fees) {
  const Height expiry = step.node.height + step.config.final_expiry;
  std::bitset<1024> may_have_failed;  // saves most look-ups
  for (const auto& [arc, refused] : payment.too_much) may_have_failed.set(arc % may_have_failed.size());
  const auto cost = [&](ArcId id) {
    const Arc& arc = step.graph[id];
    const bool has_later_hops = arc.to != payment.invoice.payee.value;
    const Msat carried = counts_on_fees && has_later_hops ? std::max(amount, arc.terms.min_htlc) : amount;
    if (!could_carry(arc, carried) || is_jammer(step.config, {arc.to})) return channels::kUnusable;
    if (may_have_failed[id % may_have_failed.size()]) {
      const auto failed = payment.too_much.find(id);
      if (failed != payment.too_much.end() && amount >= failed->second) return channels::kUnusable;
    }
    if (step.graph.tail(id) == step.self)
      return obstacle(step, {id, carried, expiry}) ? channels::kUnusable : step.config.hop_cost;
    return std::min(kMostArcCost, router_cost(step.config, goal, arc.terms, amount));
  };
  const std::vector<ArcId> path = thread_scratch<channels::PathFinder>().find(
      step.graph.adjacency(), step.graph, step.self.value, payment.invoice.payee.value, cost);
  return route_along(step.config, path, amount, expiry);
}

std::optional<Goal> excessive_sum(const Step& step, const Payment& payment, const Route& route) {
  if (route.size() > kMostHops) return Goal::kHops;
  if (route.front().expiry > step.node.height + step.config.max_expiry) return Goal::kExpiry;
  const Msat fees = step.config.max_fee - payment.fee_budget + route.front().amount - route.back().amount;
  if (fees > fee_limit(step.config, payment.invoice.amount)) return Goal::kFee;
  return std::nullopt;
}

// Trying the arcs with too high a minimum one by one could use up the attempts, so routes without them come first.
Route cheapest_route(const Step& step, const Payment& payment, Msat amount, Goal goal) {
  Route route = cheapest_route(step, payment, amount, goal, true);
  const auto is_too_small = [&](const Hop& hop) { return hop.amount < step.graph[hop.arc].terms.min_htlc; };
  if (std::ranges::none_of(route, is_too_small)) return route;
  Route safe = cheapest_route(step, payment, amount, goal, false);
  return safe.empty() ? route : safe;
}

// The arc to avoid, if the route breaks a limit once its fees and deltas are added up.
std::optional<ArcId> unfit_arc(const Step& step, const Payment& payment, const Route& route) {
  if (const auto goal = excessive_sum(step, payment, route)) {
    const auto of_hop = [&](const Hop& hop) {
      return router_cost(step.config, *goal, step.graph[hop.arc].terms, route.back().amount);
    };
    return std::ranges::max_element(route.begin() + 1, route.end(), {}, of_hop)->arc;
  }
  for (std::size_t at = route.size() - 1; at > 0; --at)
    if (!could_carry(step.graph[route[at].arc], route[at].amount)) return route[at].arc;
  if (obstacle(step, route.front())) return route.front().arc;
  return std::nullopt;
}

}  // namespace

Route route_along(const Config& config, std::span<const ArcId> path, Msat amount, Height expiry) {
  Route route(path.size());
  Msat upfront = 0;
  for (std::size_t at = path.size(); at-- > 0;) {
    route[at] = {path[at], amount, expiry, upfront};
    if (amount > channels::kMostMsat) continue;  // no channel carries it, and its fee could overflow
    const Terms& terms = config.channels[path[at]].terms;
    upfront += upfront_fee(config, terms, amount);
    amount += terms.fee(amount);
    expiry += terms.safe_delta();
  }
  return route;
}

Route find_route(const Step& step, Payment& payment, Msat amount) {
  while (payment.routes < step.config.attempts) {
    Route route = cheapest_route(step, payment, amount, Goal::kMixture);
    if (route.empty()) break;
    ++payment.routes;
    // The worst arc may be the only way to the payee, so first save on the others.
    if (const auto goal = excessive_sum(step, payment, route)) route = cheapest_route(step, payment, amount, *goal);
    const std::optional<ArcId> unfit = unfit_arc(step, payment, route);
    if (!unfit) return route;
    payment.too_much[*unfit] = amount;
  }
  return {};
}

}  // namespace parley::lightning_network
