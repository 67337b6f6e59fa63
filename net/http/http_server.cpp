#include "net/http/http_server.hpp"

#include <utility>

#include <boost/beast/http/error.hpp>

namespace parley::tcp {
namespace {

http::Server::Handler answer_at_once(HttpServer::Respond respond, bool allows_post) {
  return [respond = std::move(respond), allows_post](const http::Request& request, const http::Server::Reply& reply) {
    const bool is_post = allows_post && request.method == "POST";
    if (!is_post && !request.is_read())
      return reply(http::method_not_allowed(allows_post ? "GET, HEAD, POST" : "GET, HEAD"));
    HttpAnswer answer = respond({request.path, request.query, request.host, request.body, is_post});
    http::Response response{answer.status, std::move(answer.type), std::move(answer.body)};
    if (response.status == 405) response.fields["Allow"] = is_post ? "GET, HEAD" : "POST";
    reply(response);
  };
}

}  // namespace

unsigned http_status_of(const boost::system::error_code& error) {
  using Error = boost::beast::http::error;
  if (error == Error::header_limit || error == Error::buffer_overflow) return 431;
  if (error == Error::body_limit) return 413;
  if (error == Error::end_of_stream || error == Error::partial_message) return 0;
  return error.category() == make_error_code(Error::bad_method).category() ? 400 : 0;
}

HttpServer::HttpServer(boost::asio::io_context& io, const Address& listen, Respond respond, const HttpLimits& limits)
    : Server(io, listen, {.header_bytes = limits.header_bytes, .body_bytes = limits.body_bytes},
             answer_at_once(std::move(respond), limits.body_bytes > 0)) {}

}  // namespace parley::tcp
