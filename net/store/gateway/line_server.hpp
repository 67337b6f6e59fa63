// Serves the line protocol (line_protocol.hpp) on a TCP port. Requests of one connection are carried out one after the
// other, those of several at once, as far as there are sessions.
//
// With a token, the first line must be "AUTH token". HTTP closes the connection. Memory is bounded by the
// number of connections, and for each by its longest line, beyond which it is closed. A request that has no answer in
// time is answered by ERROR.
//
// Thread safety: none; construct, destroy and run on the io_context's thread.
#pragma once

#include <cstdint>
#include <string>

#include "net/store/gateway/listener.hpp"
#include "net/store/gateway/server_limits.hpp"
#include "net/store/gateway/session_pool.hpp"

namespace parley::store {

class LineServer {
 public:
  // Throws EnvironmentError when the address cannot be listened on. Port 0: any. `pool` must outlive all connections,
  // so the run of the context.
  LineServer(boost::asio::io_context& io, const tcp::Address& listen, SessionPool& pool, const ServerLimits& limits,
             const std::string& token = {});

  std::uint16_t port() const { return listener_.port(); }

  // Accepts nobody any more; connections end with the context.
  void stop() { listener_.stop(); }

 private:
  Listener listener_;
};

}  // namespace parley::store
