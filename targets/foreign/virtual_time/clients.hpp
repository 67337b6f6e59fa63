// The handlers of a client in virtual time. It draws its requests as in real time, and goes through the same phases.
#pragma once

#include "targets/foreign/process.hpp"

namespace parley::foreign {

// Of all clients together, if the nodes answer at once.
double requests_per_tick(const Config& config);

void wait_for_next_request(const Config& config, Context<Protocol>& context);
void on_client_timer(const Config& config, Client& client, Context<Protocol>& context);
void on_reply(const Config& config, Client& client, const Message& message, Context<Protocol>& context);

}  // namespace parley::foreign
