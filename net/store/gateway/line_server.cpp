#include "net/store/gateway/line_server.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>

#include "net/http/access.hpp"
#include "net/store/gateway/line_protocol.hpp"
#include "net/store/gateway/patient_request.hpp"
#include "support/overloaded.hpp"

namespace parley::store {
namespace {

using Socket = boost::asio::ip::tcp::socket;
using boost::system::error_code;

// Kept alive by its pending operation alone: there is one at any time.
class LineConnection : public std::enable_shared_from_this<LineConnection> {
 public:
  LineConnection(Socket socket, std::unique_ptr<Place> place, SessionPool& pool, const ServerLimits& limits,
                 std::string token)
      : socket_(std::move(socket)),
        place_(std::move(place)),
        limits_(limits),
        awaited_token_(std::move(token)),
        idle_(socket_.get_executor()),
        request_(socket_.get_executor(), pool, limits.patience) {
    wait_for_client();
  }

  void read() {
    constexpr std::size_t kWords = 4;
    const std::size_t longest = kWords * (kMostEscaped * limits_.text_bytes + 8) + awaited_token_.size();
    watch();
    boost::asio::async_read_until(socket_, boost::asio::dynamic_buffer(buffer_, longest), '\n',
                                  [self = shared_from_this()](error_code error, std::size_t size) {
                                    self->idle_.cancel();
                                    if (error == boost::asio::error::not_found)
                                      return self->end("expected a shorter line");
                                    if (!error) self->take(size);
                                  });
  }

 private:
  void wait_for_client() {
    place_->wait([this] {
      error_code ignored;
      socket_.close(ignored);
    });
  }

  void watch() {
    idle_.expires_after(limits_.idle);
    idle_.async_wait([self = weak_from_this()](error_code error) {
      const auto connection = self.lock();
      error_code ignored;
      if (!error && connection) connection->socket_.close(ignored);
    });
  }

  void take(std::size_t size) {
    std::string line = buffer_.substr(0, size - 1);
    buffer_.erase(0, size);
    if (line.ends_with('\r')) line.pop_back();
    if (!awaited_token_.empty()) return authenticate(line);
    std::visit(Overloaded{[&](Request& request) { ask(std::move(request)); },
                          [&](LineError& error) {
                            looks_like_http(line) ? end("this port does not serve HTTP") : write("ERROR " + error.why);
                          },
                          [&](LineCommand command) {
                            if (command == LineCommand::kPing) write("PONG");
                          }},
               parsed_ = parse_line(line));
  }

  void authenticate(std::string_view line) {
    if (!http::tokens_equal(line, "AUTH " + awaited_token_)) return end("expected AUTH and the gateway's token");
    awaited_token_.clear();
    write("OK");
  }

  void ask(Request request) {
    const std::string why = refusal_of(request, limits_.text_bytes);
    if (!why.empty()) return write("ERROR " + why);
    const Call call = request.call;
    place_->work();
    request_.ask(std::move(request), [self = shared_from_this(), call](const auto& answer, const std::string& reason) {
      self->write(answer ? format_answer(call, *answer) : "ERROR " + reason);
    });
  }

  void write(std::string line) {
    wait_for_client();
    output_ = std::move(line) + '\n';
    boost::asio::async_write(socket_, boost::asio::buffer(output_),
                             [self = shared_from_this()](error_code error, std::size_t) {
                               if (!error) self->read();
                             });
  }

  void end(const char* why) {
    output_ = std::string("ERROR ") + why + '\n';
    boost::asio::async_write(socket_, boost::asio::buffer(output_),
                             [self = shared_from_this()](error_code, std::size_t) {});
  }

  Socket socket_;
  std::unique_ptr<Place> place_;
  ServerLimits limits_;
  std::string awaited_token_;
  boost::asio::steady_timer idle_;
  PatientRequest request_;
  std::string buffer_;
  std::string output_;
  Line parsed_;
};

}  // namespace

LineServer::LineServer(boost::asio::io_context& io, const tcp::Address& listen, SessionPool& pool,
                       const ServerLimits& limits, const std::string& token)
    : listener_(io, listen, limits.connections, [&pool, limits, token](Socket socket, std::unique_ptr<Place> place) {
        error_code ignored;
        socket.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
        std::make_shared<LineConnection>(std::move(socket), std::move(place), pool, limits, token)->read();
      }) {}

}  // namespace parley::store
