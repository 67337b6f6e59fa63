// What a process does with a token that comes to it on a ring, in three elections: pure functions of the protocol
// ring_election.
//   E. Chang, R. Roberts, "An improved algorithm for decentralized extrema-finding in circular configurations of
//   processes", 1979: names travel one way until a greater one swallows them.
//   D. Hirschberg, J. Sinclair, "Decentralized extrema-finding in circular configurations of processors", 1980: in
//   phase k a candidate probes 2^k processes on either side, whose last one answers. A. Itai, M. Rodeh, "Symmetry
//   breaking in distributed networks", 1981: no names; candidates draw them, in each phase anew, and a token that finds
//   its name with another candidate on its way comes home not unique.
#pragma once

#include <cstdint>
#include <limits>
#include <utility>

namespace parley::ring_election {

struct Token {
  std::uint32_t phase = 0;
  std::uint64_t name = 0;
  std::uint32_t hops = 1;  // with this one
  bool unique = true;
};

struct Candidate {
  bool active = true;
  std::uint32_t phase = 0;
  std::uint64_t name = 0;
};

enum class Fate : std::uint8_t {
  kSwallowed,
  kPassed,
  kAnswered,  // it has come as far as it was to go
  kElected,   // it is home, and its candidate won
  kAgain,     // it is home, and its candidate has to draw again
};

inline constexpr std::uint32_t kNoReach = std::numeric_limits<std::uint32_t>::max();

// Of Hirschberg and Sinclair, whose probes go `reach` hops; of Chang and Roberts without reach.
constexpr Fate meet_probe(std::uint64_t own_name, const Token& token, std::uint32_t reach) {
  if (token.name < own_name) return Fate::kSwallowed;
  if (token.name == own_name) return Fate::kElected;
  return token.hops < reach ? Fate::kPassed : Fate::kAnswered;
}

// Of Itai and Rodeh: changes the candidate, who may have lost, and the token, which may be unique no longer.
constexpr Fate meet_drawn(Candidate& own, Token& token, std::uint32_t n) {
  if (!own.active) return Fate::kPassed;
  const auto theirs = std::pair(token.phase, token.name);
  const auto mine = std::pair(own.phase, own.name);
  if (token.hops == n && theirs == mine) return token.unique ? Fate::kElected : Fate::kAgain;
  if (theirs < mine) return Fate::kSwallowed;
  if (theirs == mine) token.unique = false;
  if (theirs > mine) own.active = false;
  return Fate::kPassed;
}

}  // namespace parley::ring_election
