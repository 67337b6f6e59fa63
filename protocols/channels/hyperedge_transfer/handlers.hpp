// The handlers of a party and of the chain.
#pragma once

#include "protocols/channels/hyperedge_transfer/hyperedge_transfer.hpp"

namespace parley::hyperedge_transfer {

void start_party(const Config& config, Party& party, Context<Protocol>& context);
void on_party_message(const Config& config, Party& party, ProcessId from, const Protocol::Message& message,
                      Context<Protocol>& context);
void close_edge(const Config& config, Membership& edge, Context<Protocol>& context);

void on_chain_message(const Config& config, Chain& chain, ProcessId from, const Protocol::Message& message,
                      Context<Protocol>& context);
void settle_edge(const Config& config, Contract& contract, Context<Protocol>& context);

}  // namespace parley::hyperedge_transfer
