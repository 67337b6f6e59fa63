#include "net/store/gateway/http_gateway.hpp"

#include <fmt/format.h>
#include <memory>
#include <utility>
#include <variant>

#include "net/store/gateway/http_request.hpp"
#include "net/store/gateway/patient_request.hpp"
#include "net/store/gateway/precondition.hpp"
#include "net/tcp/metrics_text.hpp"

namespace parley::store {
namespace {

std::string metrics_page(const PoolMetrics& metrics) {
  std::string page;
  const auto add = [&](std::string_view name, std::string_view type, std::string_view help, std::uint64_t value) {
    page += fmt::format("# HELP parley_store_{0} {2}\n# TYPE parley_store_{0} {1}\nparley_store_{0} {3}\n", name, type,
                        help, value);
  };
  add("requests_total", "counter", "Requests to the store.", metrics.asked);
  add("answers_total", "counter", "Answers in time.", metrics.answered);
  add("given_up_total", "counter", "Requests without an answer in time.", metrics.given_up);
  add("sessions", "gauge", "Client processes behind this gateway.", metrics.sessions);
  add("sessions_open", "gauge", "Sessions that the cluster has opened.", metrics.open);
  add("sessions_busy", "gauge", "Sessions with a request in flight.", metrics.busy);
  add("requests_waiting", "gauge", "Requests that wait for a session.", metrics.waiting);
  return page;
}

// A cluster without a quorum answers nobody. One that has it again answers what is still under way, so this ends by
// itself, also where nobody asks a gateway that is not healthy.
HttpReply health_page(const PoolMetrics& metrics) {
  if (metrics.unanswered == 0) return {200, "{\"status\": \"ok\"}\n"};
  return {503, fmt::format("{{\"status\": \"degraded\", \"reason\": \"the cluster does not answer\", "
                           "\"unanswered\": {}}}\n",
                           metrics.unanswered)};
}

HttpReply ready_page(const SessionPool& pool, const GatewayOptions& options) {
  const auto not_ready = [](std::string_view why) {
    return HttpReply{503, fmt::format("{{\"status\": \"not_ready\", \"reason\": \"{}\"}}\n", why)};
  };
  const PoolMetrics metrics = pool.metrics();
  if (metrics.open == 0) return not_ready("no session is open yet");
  const tcp::TransportMetrics links = pool.session(0).metrics().transport;
  const tcp::StakeQuorum& stake = options.stake;
  if (stake.weights.empty() ? tcp::servers_up(links) < options.quorum : stake.connected(links) < stake.needed)
    return not_ready("no quorum is connected");
  if (metrics.unanswered > 0) return not_ready("the cluster does not answer");
  return {200, "{\"status\": \"ready\"}\n"};
}

http::Response as_response(HttpReply reply) {
  return {.status = reply.status, .body = std::move(reply.body)};
}

// One HTTP request to a key. A conditional write reads the key, then writes by compare-and-set on what it read, so that
// the condition holds at the moment of the write.
class KeyExchange : public std::enable_shared_from_this<KeyExchange> {
 public:
  KeyExchange(PatientRequest store, Request request, Precondition condition, http::Server::Reply reply)
      : store_(std::move(store)), request_(std::move(request)), condition_(condition), reply_(std::move(reply)) {}

  void start() {
    if (!condition_.can_fail()) return ask(request_, &KeyExchange::finish);
    ask({Call::kGet, {request_.text.name, {}, {}}}, &KeyExchange::on_current);
  }

 private:
  void ask(Request request, void (KeyExchange::*next)(const Answer&)) {
    store_.ask(std::move(request), [self = shared_from_this(), next](const auto& answer, const std::string& why) {
      answer ? (*self.*next)(*answer) : self->reply_(as_response(http_error(504, why)));
    });
  }

  void on_current(const Answer& current) {
    if (const unsigned status = condition_.failure(!current.text.empty()); status != 0)
      return reply_(http::error_response(status, "the condition in If-Match or If-None-Match does not hold"));
    if (request_.call == Call::kGet) return finish(current);
    const bool differs = request_.call == Call::kCompareAndSet && request_.text.expected != current.text;
    if (differs || attempts_left_-- == 0) return finish({false, 0, current.text});
    ask({Call::kCompareAndSet, {request_.text.name, request_.text.value, current.text}}, &KeyExchange::on_swap);
  }

  void on_swap(const Answer& answer) { answer.done ? finish(answer) : on_current(answer); }
  void finish(const Answer& answer) { reply_(as_response(write_http(request_, answer))); }

  PatientRequest store_;
  Request request_;
  Precondition condition_;
  http::Server::Reply reply_;
  int attempts_left_ = 16;
};

struct GatewayRoutes {
  boost::asio::io_context& io;
  SessionPool& pool;
  ServerLimits limits;
  GatewayOptions options;

  void operator()(const http::Request& request, const http::Server::Reply& reply) const {
    const bool is_probe = request.path == "/healthz" || request.path == "/readyz";
    if (const auto refusal = http::check_bearer(request, options.token); refusal && !is_probe) return reply(*refusal);
    if (request.path.starts_with("/kv/")) return serve_key(request, reply);
    if (!is_probe && request.path != "/metrics")
      return reply(http::error_response(404, "expected /kv/KEY, /kv/KEY/cas, /healthz, /readyz or /metrics"));
    if (!request.is_read()) return reply(http::method_not_allowed("GET, HEAD"));
    if (!is_probe) return reply({200, "text/plain; version=0.0.4", metrics_page(pool.metrics())});
    reply(as_response(request.path == "/readyz" ? ready_page(pool, options) : health_page(pool.metrics())));
  }

  void serve_key(const http::Request& request, const http::Server::Reply& reply) const {
    // Storing a part as the whole value would lose data (RFC 9110, 14.5).
    if (request.field("content-range")) return reply(http::error_response(400, "expected no Content-Range"));
    if (http::to_lower(request.field("content-encoding").value_or("identity")) != "identity")
      return reply(http::error_response(415, "expected no Content-Encoding", {{"Accept-Encoding", "identity"}}));
    HttpRequest read = read_http(request.method, request.path, request.body, limits.text_bytes);
    if (auto* refused = std::get_if<HttpReply>(&read)) {
      http::Response response = as_response(std::move(*refused));
      if (response.status == 405) response.fields["Allow"] = allowed_methods(request.path);
      return reply(response);
    }
    std::make_shared<KeyExchange>(PatientRequest(io.get_executor(), pool, limits.patience),
                                  std::get<Request>(std::move(read)), Precondition(request), reply)
        ->start();
  }
};

http::ServerOptions server_options(const ServerLimits& limits, const GatewayOptions& options) {
  constexpr std::size_t kTexts = 2;
  return {.connections = limits.connections,
          .header_bytes = static_cast<std::uint32_t>((8U << 10U) + 3 * limits.text_bytes),
          .body_bytes = kTexts * kMostEscaped * limits.text_bytes + 256,
          .idle_timeout = limits.idle,
          .request_timeout = limits.request,
          .keep_alive = true,
          .hosts = options.hosts};
}

}  // namespace

HttpGateway::HttpGateway(boost::asio::io_context& io, const tcp::Address& listen, SessionPool& pool,
                         const ServerLimits& limits, const GatewayOptions& options)
    : Server(io, listen, server_options(limits, options), GatewayRoutes{io, pool, limits, options}) {}

}  // namespace parley::store
