#include "studies/hypergraph/channel_network.hpp"

#include <algorithm>
#include <set>

namespace parley::hypergraph {

namespace {

constexpr std::uint64_t kMessagesAHop = 6;

}  // namespace

ChannelNetwork::ChannelNetwork(std::uint32_t users, double degree, std::uint64_t deposit, Rng& rng)
    : out_(users) {
  const std::uint64_t most = std::uint64_t{users} * (users - 1) / 2;
  const std::uint64_t wanted = std::min(most, static_cast<std::uint64_t>(degree * users / 2));
  std::set<std::pair<std::uint32_t, std::uint32_t>> chosen;
  while (chosen.size() < wanted) {
    const auto a = static_cast<std::uint32_t>(rng.below(users));
    const auto b = static_cast<std::uint32_t>(rng.below(users));
    if (a == b || !chosen.insert({std::min(a, b), std::max(a, b)}).second) continue;
    open_channel(a, b);
  }
  fund(deposit);
}

ChannelNetwork::ChannelNetwork(std::uint32_t users, const Topology& graph, std::uint64_t deposit)
    : out_(users) {
  for (std::uint32_t user = 0; user < users; ++user) {
    const Neighbours peers = graph.neighbours(ProcessId{user}, users);
    for (std::uint32_t at = 0; at < peers.size(); ++at)
      if (user < peers[at].value || !graph.has_link(peers[at], ProcessId{user})) open_channel(user, peers[at].value);
  }
  fund(deposit);
}

ChannelNetwork::ChannelNetwork(std::uint32_t users, const std::vector<FundedChannel>& channels)
    : out_(users), pruned_(2 * channels.size(), false) {
  for (const FundedChannel& channel : channels) {
    open_channel(channel.a, channel.b);
    arcs_.back().balance = channel.capacity / 2;
    arcs_[arcs_.size() - 2].balance = channel.capacity - channel.capacity / 2;
    arcs_.back().is_disabled = channel.b_disabled;
    arcs_[arcs_.size() - 2].is_disabled = channel.a_disabled;
  }
}

void ChannelNetwork::open_channel(std::uint32_t a, std::uint32_t b) {
  for (const auto& [from, to] : {std::pair{a, b}, std::pair{b, a}}) {
    out_[from].push_back(static_cast<std::uint32_t>(arcs_.size()));
    arcs_.push_back({to, 0});
  }
}

void ChannelNetwork::fund(std::uint64_t deposit) {
  for (const std::vector<std::uint32_t>& own : out_)
    for (std::uint64_t index = 0; index < own.size(); ++index)  // to the unit: the first ones get the remainder
      arcs_[own[index]].balance = deposit / own.size() + (index < deposit % own.size() ? 1 : 0);
  pruned_.assign(arcs_.size(), false);
}

std::vector<std::uint32_t> ChannelNetwork::find_path(std::uint32_t from, std::uint32_t to, std::uint64_t least,
                                                     bool knows_balances) {
  const auto most = [&](std::uint32_t arc) {
    return knows_balances || arcs_[arc].is_disabled ? arcs_[arc].usable()
                                                    : arcs_[arc].balance + arcs_[arc ^ 1U].balance;
  };
  return finder_.find(out_, arcs_, from, to,
                      [&](std::uint32_t arc) { return pruned_[arc] || most(arc) < least ? channels::kUnusable : 1; });
}

void ChannelNetwork::move(const std::vector<std::uint32_t>& path, std::uint64_t amount) {
  for (const std::uint32_t arc : path) {
    arcs_[arc].balance -= amount;
    arcs_[arc ^ 1U].balance += amount;
  }
}

// How many hops of the path can carry the amount before one cannot.
std::uint64_t ChannelNetwork::carry(const std::vector<std::uint32_t>& path, std::uint64_t amount) {
  const auto fails = [&](std::uint32_t arc) { return arcs_[arc].balance < amount; };
  return static_cast<std::uint64_t>(std::find_if(path.begin(), path.end(), fails) - path.begin());
}

ChannelNetwork::Outcome ChannelNetwork::pay_by_path(std::uint32_t retries, const Payment& payment) {
  Outcome outcome;
  std::vector<std::uint32_t> failed;
  for (std::uint32_t attempt = 0; attempt <= retries && !outcome.paid; ++attempt) {
    const std::vector<std::uint32_t> path = find_path(payment.from, payment.to, payment.amount, false);
    if (path.empty()) break;
    const std::uint64_t hops = carry(path, payment.amount);
    outcome.messages += kMessagesAHop * hops;
    outcome.paid = hops == path.size();
    if (outcome.paid) {
      move(path, payment.amount);
    } else {
      failed.push_back(path[hops]);
      pruned_[path[hops]] = true;
    }
  }
  for (const std::uint32_t arc : failed) pruned_[arc] = false;
  return outcome;
}

ChannelNetwork::Outcome ChannelNetwork::pay_by_flow(const Payment& payment) {
  Outcome outcome;
  std::uint64_t sendable = 0;
  std::uint64_t receivable = 0;
  for (const std::uint32_t arc : out_[payment.from]) sendable += arcs_[arc].balance;
  for (const std::uint32_t arc : out_[payment.to]) receivable += arcs_[arc ^ 1U].balance;
  if (std::min(sendable, receivable) < payment.amount) return outcome;  // these are cuts
  std::vector<std::pair<std::vector<std::uint32_t>, std::uint64_t>> parts;
  std::uint64_t rest = payment.amount;
  while (rest > 0) {
    std::vector<std::uint32_t> path = find_path(payment.from, payment.to, 1);
    if (path.empty()) break;
    std::uint64_t part = rest;
    for (const std::uint32_t arc : path) part = std::min(part, arcs_[arc].usable());
    move(path, part);
    for (const std::uint32_t arc : path) {
      if (arcs_[arc].is_disabled) arcs_[arc].returnable -= part;
      arcs_[arc ^ 1U].returnable += part;
    }
    rest -= part;
    outcome.messages += kMessagesAHop * path.size();
    parts.push_back({std::move(path), part});
  }
  for (const auto& [path, part] : parts)
    for (const std::uint32_t arc : path) arcs_[arc ^ 1U].returnable = 0;
  outcome.paid = rest == 0;
  if (outcome.paid) return outcome;
  for (auto part = parts.rbegin(); part != parts.rend(); ++part)
    for (const std::uint32_t arc : part->first) {
      arcs_[arc].balance += part->second;
      arcs_[arc ^ 1U].balance -= part->second;
    }
  return {false, 0};  // the router knows before it sends anything
}

ChannelNetwork::Outcome ChannelNetwork::pay(Router router, std::uint32_t retries, const Payment& payment) {
  if (router == Router::max_flow) return pay_by_flow(payment);
  if (router != Router::balance_aware) return pay_by_path(router == Router::retries ? retries : 0, payment);
  const std::vector<std::uint32_t> path = find_path(payment.from, payment.to, payment.amount);
  if (path.empty()) return {false, 0};
  move(path, payment.amount);
  return {true, kMessagesAHop * path.size()};
}

std::vector<std::uint64_t> ChannelNetwork::balances() const {
  std::vector<std::uint64_t> sums;
  for (const std::vector<std::uint32_t>& own : out_) {
    std::uint64_t sum = 0;
    for (const std::uint32_t arc : own) sum += arcs_[arc].balance;
    sums.push_back(sum);
  }
  return sums;
}

std::uint64_t ChannelNetwork::capital() const {
  std::uint64_t sum = 0;
  for (const Arc& arc : arcs_) sum += arc.balance;
  return sum;
}

LoadResult run_channels(const Load& load, double degree, Router router, std::uint32_t retries, Rng rng,
                        const StudyConditions& conditions, const Topology& graph) {
  ChannelNetwork network = graph.is_complete() ? ChannelNetwork(load.users, degree, load.deposit, rng)
                                               : ChannelNetwork(load.users, graph, load.deposit);
  return run_channels(load, std::move(network), router, retries, rng, conditions);
}

LoadResult run_channels(const Load& load, ChannelNetwork network, Router router, std::uint32_t retries, Rng rng,
                        const StudyConditions& conditions) {
  LoadResult result;
  const std::uint64_t capital = network.capital();
  for (std::uint32_t batch = 0; batch < load.batches; ++batch) {
    BatchResult counted;
    for (std::uint32_t index = 0; index < load.payments && !conditions.is_stopped(); ++index) {
      const ChannelNetwork::Outcome outcome = network.pay(router, retries, draw_payment(load, rng));
      ++counted.tried;
      counted.paid += outcome.paid ? 1U : 0U;
      result.messages += outcome.messages;
    }
    if (conditions.is_stopped()) break;
    counted.skew = skew_of(network.balances());
    result.batches.push_back(counted);
  }
  result.is_conserved = network.capital() == capital;
  return result;
}

}  // namespace parley::hypergraph
