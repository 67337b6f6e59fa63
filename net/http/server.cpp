#include "net/http/server.hpp"

#include <array>
#include <utility>

#include "net/http/listener.hpp"
#include "net/http/request_reader.hpp"
#include "net/tcp/alarm.hpp"

namespace parley::http {
namespace {

using Socket = boost::asio::ip::tcp::socket;
using boost::system::error_code;

// Shared by the connections, which may outlive their server.
struct Site {
  std::string name;
  ServerOptions options;
  Server::Handler handler;
};

bool is_on_loopback(const Socket& socket) {
  namespace ip = boost::asio::ip;
  error_code error;
  ip::address local = socket.local_endpoint(error).address();
  if (local.is_v6() && local.to_v6().is_v4_mapped()) local = ip::make_address_v4(ip::v4_mapped, local.to_v6());
  return error || local.is_loopback();
}

// Owned by its one pending operation: a read, a write, or the handler's reply.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  Connection(boost::asio::io_context& io, Socket socket, std::unique_ptr<Place> place, std::shared_ptr<const Site> site)
      : socket_(std::move(socket)),
        place_(std::move(place)),
        site_(std::move(site)),
        on_loopback_(is_on_loopback(socket_)),
        alarm_(io, [this] { check_deadline(); }) {
    error_code ignored;
    socket_.set_option(boost::asio::ip::tcp::no_delay(true), ignored);
    place_->wait([this] { close(); });
  }

  void await_request() {
    if (!input_.empty()) return begin_request();  // pipelined
    expire_after(site_->options.idle_timeout);
    receive(&Connection::begin_request);
  }

 private:
  using Next = void (Connection::*)();

  void begin_request() {
    reader_ = std::make_unique<RequestReader>(site_->options.header_bytes, site_->options.body_bytes);
    expire_after(site_->options.request_timeout);
    parse();
  }

  void parse() {
    switch (reader_->read(input_)) {
      case RequestReader::Progress::kNeedsInput:
        return receive(&Connection::parse);
      case RequestReader::Progress::kNeedsContinue:
        output_ = "HTTP/1.1 100 Continue\r\n\r\n";
        return send(0, &Connection::parse);
      case RequestReader::Progress::kRefused:
        return respond(reader_->refusal());
      case RequestReader::Progress::kDone:
        return dispatch();
    }
  }

  void dispatch() {
    Request& request = reader_->request();
    request.keep_alive = request.keep_alive && site_->options.keep_alive;
    if (const auto refusal = check_sender(request, site_->options.hosts, site_->name, on_loopback_))
      return respond(*refusal);
    deadline_.reset();  // the handler sets its own
    place_->work();
    site_->handler(request, [self = shared_from_this()](const Response& response) { self->respond(response); });
  }

  void respond(const Response& response) {
    using WallClock = std::chrono::system_clock;
    place_->wait([this] { close(); });
    output_ = serialize(response, reader_->request(), WallClock::to_time_t(WallClock::now()));
    expire_after(site_->options.request_timeout);
    send(0, reader_->request().keep_alive ? &Connection::await_request : &Connection::drain);
  }

  // Closing with unread input resets the connection, and the client may lose the response (RFC 9112, 9.6).
  void drain() {
    error_code ignored;
    socket_.shutdown(Socket::shutdown_send, ignored);
    input_.clear();
    receive(&Connection::drain);
  }

  void receive(Next next) {
    socket_.async_read_some(boost::asio::buffer(piece_),
                            [self = shared_from_this(), next](error_code error, std::size_t size) {
                              if (error) return;
                              self->input_.append(self->piece_.data(), size);
                              (*self.*next)();
                            });
  }

  void send(std::size_t offset, Next next) {
    if (offset == output_.size()) return (this->*next)();
    socket_.async_write_some(boost::asio::buffer(output_) + offset,
                             [self = shared_from_this(), offset, next](error_code error, std::size_t size) {
                               if (!error) self->send(offset + size, next);
                             });
  }

  void expire_after(std::chrono::milliseconds timeout) { alarm_.set(deadline_.emplace(tcp::Clock::now() + timeout)); }

  // An alarm is never moved to a later time, so it may ring early.
  void check_deadline() {
    if (deadline_) tcp::Clock::now() < *deadline_ ? alarm_.set(*deadline_) : close();
  }

  void close() {
    error_code ignored;
    socket_.close(ignored);
  }

  Socket socket_;
  std::unique_ptr<Place> place_;
  std::shared_ptr<const Site> site_;
  bool on_loopback_;
  std::optional<tcp::TimePoint> deadline_;
  tcp::Alarm alarm_;
  std::array<char, 16384> piece_{};
  std::string input_;
  std::string output_;
  std::unique_ptr<RequestReader> reader_;
};

}  // namespace

Server::Server(boost::asio::io_context& io, const tcp::Address& listen, ServerOptions options, Handler handler) {
  const auto site = std::make_shared<const Site>(Site{listen.host, std::move(options), std::move(handler)});
  const auto serve = [&io, site](Socket socket, std::unique_ptr<Place> place) {
    std::make_shared<Connection>(io, std::move(socket), std::move(place), site)->await_request();
  };
  listener_ = std::make_unique<Listener>(io, listen, site->options.connections, serve);
}

Server::~Server() = default;

std::uint16_t Server::port() const {
  return listener_->port();
}

void Server::stop() {
  listener_->stop();
}

}  // namespace parley::http
