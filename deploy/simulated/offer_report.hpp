// The requests of an offer as the history of a load. So real nodes, their simulation and the stores are all measured by
// the same definitions.
#pragma once

#include <span>

#include "deploy/node/node_tally.hpp"
#include "deploy/node/offer.hpp"
#include "experiment/result.hpp"
#include "net/store/load/load.hpp"

namespace parley::deploy::hosts {

// How many seconds the last requests are awaited, as those of a store are.
inline constexpr double kOfferPatience = 10;
// How many more the properties get at least, for what those requests have begun.
inline constexpr double kSecondsToDecide = 5;

struct OfferReport {
  store::LoadReport report;  // without the requests that the protocol gave up: they wait in no queue
  std::uint64_t failed = 0;
  std::uint64_t repeated = 0;               // they ended twice, and count once
  std::vector<std::uint32_t> only_failing;  // the processes that gave up all of theirs
};

// A request that ends after the patience has no answer.
OfferReport report_offer(const Offer& offer, double warm_up, std::span<const TimedRequest> ends);

// Each sets the metric of its name, with a note unless it is 0.
void add_failed(std::uint64_t failed, VerbResult& result);
void add_repeated(std::uint64_t repeated, VerbResult& result);

// Warns if the first answers come so long after the warm-up that the throughput in the result's metrics is too low.
void note_short_warm_up(const Offer& offer, double warm_up, VerbResult& result);

}  // namespace parley::deploy::hosts
