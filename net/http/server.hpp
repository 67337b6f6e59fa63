// The HTTP/1.1 server behind the gateway, the metrics of a node and the explorer's pages. Memory is bounded by the
// number of connections and the size of a request. listener.hpp accepts the connections, request_reader.hpp parses each
// request with Beast as its bytes arrive, and access.hpp decides who may ask. http_server.hpp is the short form for
// handlers that answer at once.
//
// Thread safety: none; construct, call and destroy on the io_context's thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>

#include "net/http/access.hpp"
#include "net/http/message.hpp"

namespace boost::asio {
class io_context;
}
namespace parley::tcp {
struct Address;
}

namespace parley::http {

class Listener;

struct ServerOptions {
  std::size_t connections = 32;  // at the limit, the longest-idle one is closed
  std::uint32_t header_bytes = 8U << 10U;
  std::uint64_t body_bytes = 0;
  std::chrono::milliseconds idle_timeout{5000};     // until the first byte of a request
  std::chrono::milliseconds request_timeout{5000};  // from there to its last byte, and again for the response
  bool keep_alive = false;
  HostPolicy hosts = {};
};

class Server {
 public:
  // To be called at most once, now or later. It owns the connection: dropping it closes that.
  using Reply = std::function<void(const Response&)>;
  // The request is valid during the call.
  using Handler = std::function<void(const Request&, const Reply&)>;

  // Throws EnvironmentError when it cannot listen. Port 0: any.
  Server(boost::asio::io_context& io, const tcp::Address& listen, ServerOptions options, Handler handler);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  std::uint16_t port() const;

  // Stops accepting. Open connections end by themselves or with the context.
  void stop();

 private:
  std::unique_ptr<Listener> listener_;
};

}  // namespace parley::http
