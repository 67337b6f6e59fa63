// `load` on a protocol that is no store: the launcher's side of deploy/node/offer.hpp.
#pragma once

#include "deploy/hosts/bottleneck.hpp"
#include "deploy/hosts/job.hpp"

namespace parley::deploy::hosts {

// Sets the parameter awaits_requests, if the protocol has it. Throws InputError if the protocol takes no requests, or
// the section `load` has what only a store can use.
void prepare_offer(Experiment& experiment);

// REQUIRES: prepare_offer() has taken the experiment.
Offer offer_of(const Experiment& experiment, std::uint64_t seed);

// Until all requests have ended or the patience has, and then until the properties are decided.
void await_offer(LifeCycle& life, const RemoteCluster& cluster, const Job& job, UsageLog& usage);

// What result_of_load() has for a store.
VerbResult result_of_offer(const Job& job, const FinishedRun& run);

}  // namespace parley::deploy::hosts
