// The server of server.hpp for handlers that answer at once: GET, HEAD and, where a body is allowed, POST. It closes
// the connection after each response.
//
// Thread safety: none; construct, destroy and run on the io_context's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/system/error_code.hpp>

#include "net/http/server.hpp"
#include "net/tcp/transport_types.hpp"

namespace parley::tcp {

struct HttpAnswer {
  unsigned status = 200;
  std::string type = "text/plain; charset=utf-8";
  std::string body;
};

// Valid while it is answered.
struct HttpRequest {
  std::string_view path;   // "/metrics" for instance
  std::string_view query;  // what follows the question mark, as it came
  std::string_view host;   // as the request names it; empty: it does not
  std::string_view body;   // of POST
  bool is_post = false;
};

struct HttpLimits {
  std::uint32_t header_bytes = 8 << 10;
  std::uint64_t body_bytes = 0;  // 0: POST is refused
};

// The status that tells a client what is wrong with what it sent, by the error that reading it ended with; 0: there is
// nobody to tell.
unsigned http_status_of(const boost::system::error_code& error);

class HttpServer : public http::Server {
 public:
  using Respond = std::function<HttpAnswer(const HttpRequest&)>;

  // Throws EnvironmentError when the address cannot be listened on. Port 0: any.
  HttpServer(boost::asio::io_context& io, const Address& listen, Respond respond, const HttpLimits& limits = {});
};

}  // namespace parley::tcp
