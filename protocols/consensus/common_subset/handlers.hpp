// The handlers of one proposer's broadcast and agreement.
#pragma once

#include "protocols/consensus/common_subset/common_subset.hpp"

namespace parley::common_subset {

struct Instance {
  const Config& config;
  ProcessId proposer;
  Reliable& broadcast;
  Agreement& agreement;
  Context<Protocol>& context;
};

// common_subset.cpp
void handle(const Instance& at, ProcessId from, const Initial& initial);
void handle(const Instance& at, ProcessId from, const Echo& echo);
void handle(const Instance& at, ProcessId from, const Ready& ready);

// agreement.cpp
void handle(const Instance& at, ProcessId from, const BVal& vote);
void handle(const Instance& at, ProcessId from, const Aux& aux);
void handle(const Instance& at, ProcessId from, const Conf& conf);
void handle(const Instance& at, ProcessId from, const CoinShare& share);
void handle(const Instance& at, ProcessId from, const Done& done);
// Only the first input counts.
void provide_input(const Instance& at, bool bit);
void advance(const Instance& at);

// To all processes, this one included.
template <class Message>
void announce(const Instance& at, const Message& message) {
  at.context.broadcast(message);
  handle(at, at.context.self(), message);
}

// Returns the stake behind that value; 0 if `from` has voted before.
template <class Value>
std::uint64_t count(const Committee& committee, Votes<Value>& votes, ProcessId from, Value value) {
  if (!votes.voters.insert(from)) return {};
  return votes.counts[value] += committee.weight(from);
}
// Without stake.
template <class Value>
std::uint32_t count(Votes<Value>& votes, ProcessId from, Value value) {
  return votes.voters.insert(from) ? static_cast<std::uint32_t>(++votes.counts[value]) : 0;
}

}  // namespace parley::common_subset
