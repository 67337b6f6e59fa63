#include "studies/shared_randomness/ring_election.hpp"

#include <bit>
#include <deque>
#include <utility>

#include "protocols/election/ring_rules.hpp"

namespace parley::shared_randomness {
namespace {

using ring_election::Candidate;
using ring_election::Fate;
using ring_election::kNoReach;
using ring_election::meet_drawn;
using ring_election::meet_probe;
using ring_election::Token;

std::vector<Role> all_but(std::size_t n, std::size_t leader) {
  std::vector<Role> roles(n, Role::kDefeated);
  roles[leader] = Role::kElected;
  return roles;
}

std::uint32_t bits_for(std::uint32_t n) {
  return static_cast<std::uint32_t>(std::bit_width(n - 1));
}

struct Probe {
  std::size_t at = 0;  // where it arrives next
  Token token = {};
  bool right = true;
  bool reply = false;
};

}  // namespace

Election elect_itai_rodeh(std::uint32_t n, Rng& rng, std::uint32_t most_phases) {
  Election election{.roles = std::vector<Role>(n, Role::kUndecided)};
  std::vector<Candidate> nodes(n);
  std::vector<std::deque<Token>> to_right(n);  // from node v to v + 1
  const auto begin_phase = [&](std::uint32_t v) {
    nodes[v].name = 1 + rng.below(n);
    ++nodes[v].phase;
    election.random_bits += bits_for(n);
    election.phases = std::max(election.phases, nodes[v].phase);
    to_right[v].push_back({nodes[v].phase, nodes[v].name, 1, true});
  };
  for (std::uint32_t v = 0; v < n; ++v) begin_phase(v);
  while (election.phases <= most_phases) {
    ++election.rounds;
    std::vector<std::pair<std::uint32_t, Token>> arriving;
    for (std::uint32_t v = 0; v < n; ++v) {
      if (to_right[v].empty()) continue;
      arriving.emplace_back((v + 1) % n, to_right[v].front());
      to_right[v].pop_front();
    }
    if (arriving.empty()) break;
    for (auto& [v, token] : arriving) {
      ++election.messages;
      const Fate fate = meet_drawn(nodes[v], token, n);
      if (fate == Fate::kElected) {
        election.roles = all_but(n, v);
        return election;
      }
      if (fate == Fate::kAgain) begin_phase(v);
      if (fate != Fate::kPassed) continue;
      ++token.hops;
      to_right[v].push_back(token);
    }
  }
  election.unfinished = true;
  return election;
}

Election elect_chang_roberts(const std::vector<std::uint32_t>& names) {
  const std::size_t n = names.size();
  Election election{.phases = 1};
  std::size_t leader = 0;
  for (std::size_t start = 0; start < n; ++start)
    for (std::size_t hop = 1; hop <= n; ++hop) {
      ++election.messages;
      const std::size_t at = (start + hop) % n;
      const Fate fate = meet_probe(names[at], {.name = names[start]}, kNoReach);
      if (fate == Fate::kSwallowed) break;
      if (fate == Fate::kElected) leader = start;
    }
  election.rounds = n;
  election.roles = all_but(n, leader);
  return election;
}

Election elect_hirschberg_sinclair(const std::vector<std::uint32_t>& names) {
  const std::size_t n = names.size();
  Election election{};
  std::vector<std::uint32_t> replies(n, 0);
  std::vector<Probe> moving;
  const auto launch = [&](std::size_t v, std::uint32_t phase) {
    election.phases = std::max(election.phases, phase + 1);
    replies[v] = 0;
    const Token token{phase, names[v], 1, true};
    moving.push_back({(v + 1) % n, token, true, false});
    moving.push_back({(v + n - 1) % n, token, false, false});
  };
  for (std::size_t v = 0; v < n; ++v) launch(v, 0);
  while (!moving.empty()) {
    ++election.rounds;
    std::vector<Probe> arriving = std::exchange(moving, {});
    for (Probe& probe : arriving) {
      ++election.messages;
      const std::size_t v = probe.at;
      const std::size_t ahead = probe.right ? (v + 1) % n : (v + n - 1) % n;
      const std::size_t back = probe.right ? (v + n - 1) % n : (v + 1) % n;
      if (probe.reply) {
        if (names[v] != probe.token.name)
          moving.push_back({ahead, probe.token, probe.right, true});
        else if (++replies[v] == 2)
          launch(v, probe.token.phase + 1);
        continue;
      }
      const Fate fate = meet_probe(names[v], probe.token, std::uint32_t{1} << probe.token.phase);
      if (fate == Fate::kElected) election.roles = all_but(n, v);
      if (fate == Fate::kPassed) {
        ++probe.token.hops;
        moving.push_back({ahead, probe.token, probe.right, false});
      }
      if (fate == Fate::kAnswered) moving.push_back({back, probe.token, !probe.right, true});
    }
    if (!election.roles.empty()) break;
  }
  return election;
}

}  // namespace parley::shared_randomness
