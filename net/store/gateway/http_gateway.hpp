// A replicated store over HTTP/1.1 with JSON, for whatever speaks it:
//
//   GET    /kv/KEY                                          200 {"key": ..., "value": ...}, or 404
//   PUT    /kv/KEY      {"value": "new"}                    200 {"key": ..., "value": ...}
//   POST   /kv/KEY/cas  {"expected": "old", "value": "new"} 200 as above, or 409 with the value that it holds
//   DELETE /kv/KEY                                          200 {"key": ..., "value": null}
//   GET    /healthz, /readyz, /metrics                      for operators
//
// Keys are percent-encoded, values are strings; null stands for what no key holds, so {"expected": null} writes only
// where there is nothing. Errors are {"error": "what was expected"}: 400 for what cannot be understood, 413 for what is
// too long (431 where that is its header), 504 where the cluster gave no answer in time. Connections are kept alive.
//
// docs/applications.md describes conditional requests and access control.
//
// Thread safety: none; construct, destroy and run on the io_context's thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "net/http/server.hpp"
#include "net/store/gateway/listener.hpp"
#include "net/store/gateway/server_limits.hpp"
#include "net/store/gateway/session_pool.hpp"
#include "net/tcp/stake_quorum.hpp"

namespace parley::store {

struct GatewayOptions {
  http::HostPolicy hosts = {};
  std::string token = {};  // that clients must present; empty: none
  std::size_t quorum = 0;  // servers that must be connected for /readyz
  tcp::StakeQuorum stake = {};
};

class HttpGateway : public http::Server {
 public:
  // Throws EnvironmentError when the address cannot be listened on. Port 0: any. `pool` must outlive all connections,
  // so the run of the context.
  HttpGateway(boost::asio::io_context& io, const tcp::Address& listen, SessionPool& pool, const ServerLimits& limits,
              const GatewayOptions& options = {});
};

}  // namespace parley::store
