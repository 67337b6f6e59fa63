// How one root follows another, and what makes certificates and receipts valid.
#pragma once

#include "protocols/channels/hyperedge_transfer/hyperedge_transfer.hpp"

namespace parley::hyperedge_transfer {

Root opening(const Config& config, Edge edge);
ProcessSet members(const Config& config, Edge edge);

// The next root, with the hold taken from the sender. None if there is a hold already, or the sender cannot fund it.
std::optional<Root> locked(const Config& config, const Root& root, const Hold& hold);
// The next root, with the hold given to `to`.
Root resolved(const Root& root, ProcessId to);

// The root that every member has signed; the opening for an empty certificate.
std::optional<Root> certified(const Config& config, Edge edge, const Certificate& certificate);
bool is_valid(const Config& config, const Signed<Receipt>& receipt);

}  // namespace parley::hyperedge_transfer
