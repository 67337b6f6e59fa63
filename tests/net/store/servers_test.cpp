// The doors for programs outside, over real sockets, with a store in one place behind them.
#include <deque>
#include <gtest/gtest.h>
#include <string>

#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>

#include "net/store/gateway/http_gateway.hpp"
#include "net/store/gateway/line_server.hpp"
#include "support/error.hpp"
#include "tests/net/store/fake_session.hpp"
#include "tests/net/tcp/mesh.hpp"

namespace parley::store {
namespace {

using tcp::test::loopback;
using tcp::test::run_until;
using Socket = boost::asio::ip::tcp::socket;
using boost::system::error_code;

class ServersTest : public testing::Test {
 protected:
  ServersTest() {
    test::fill(pool, store, 2);
    pool.start();
  }

  // Sends `request`, and reads up to `end`; the store answers whenever it is asked. What was read.
  std::string talk(Socket& socket, const std::string& request, const std::string& end) {
    boost::asio::write(socket, boost::asio::buffer(request));
    std::string answer;
    bool over = false;
    boost::asio::async_read_until(socket, boost::asio::dynamic_buffer(answer), end,
                                  [&](error_code, std::size_t) { over = true; });
    EXPECT_TRUE(run_until(io, [&] {
      if (answers) store.answer_next();
      return over;
    }));
    return answer;
  }
  std::string line(Socket& socket, const std::string& request) { return talk(socket, request + "\n", "\n"); }
  std::string http(Socket& socket, const std::string& head, const std::string& body = {}) {
    const std::string length = std::to_string(body.size());
    return talk(socket, head + " HTTP/1.1\r\nHost: h\r\nContent-Length: " + length + "\r\n\r\n" + body, "}\n");
  }

  test::FakeStore store;
  bool answers = true;
  boost::asio::io_context io;
  SessionPool pool{[](const std::string&) {}};
  ServerLimits limits{.text_bytes = 32, .connections = 3, .patience = std::chrono::milliseconds(30)};
};

class LineServerTest : public ServersTest {
 protected:
  Socket connect() {
    Socket socket(io);
    socket.connect(loopback(server.port()));
    return socket;
  }
  LineServer server{io, {"127.0.0.1", 0}, pool, limits};
};

TEST_F(LineServerTest, CarriesOutRequestsInOrder) {
  Socket socket = connect();
  EXPECT_EQ(line(socket, "SET colour red"), "OK\n");
  EXPECT_EQ(line(socket, "GET colour\r"), "VALUE red\n");
  EXPECT_EQ(line(socket, "CAS colour blue green"), "FAILED red\n");
  EXPECT_EQ(line(socket, "CAS colour red green"), "OK\n");
  EXPECT_EQ(line(socket, "PING"), "PONG\n");
  EXPECT_EQ(line(socket, "DEL colour"), "OK\n");
  EXPECT_EQ(line(socket, "GET colour"), "NONE\n");
  EXPECT_EQ(talk(socket, "SET a 1\nSET a 2\nGET a\n", "VALUE 2\n"), "OK\nOK\nVALUE 2\n");
  EXPECT_EQ(line(socket, "QUIT"), "");
}

TEST_F(LineServerTest, ErrorsAreOneLineAndLeaveTheConnectionAlone) {
  Socket socket = connect();
  EXPECT_EQ(line(socket, "FLUSHALL"), "ERROR expected GET, SET, CAS, DEL, PING or QUIT\n");
  EXPECT_TRUE(
      line(socket, "SET colour " + std::string(33, 'a')).starts_with("ERROR expected keys and values of at most 32"));
  EXPECT_EQ(line(socket, "SET colour \xff"), "ERROR expected UTF-8\n");
  EXPECT_EQ(line(socket, "PING"), "PONG\n");
  EXPECT_EQ(line(socket, std::string(5000, 'a')), "ERROR expected a shorter line\n");
}

TEST_F(LineServerTest, SaysWhenTheClusterIsSilent) {
  answers = false;
  Socket socket = connect();
  EXPECT_EQ(line(socket, "SET colour red"),
            "ERROR no answer from the cluster within 30 ms; it may have been executed, or may be later\n");
  answers = true;
  EXPECT_EQ(line(socket, "GET colour"), "VALUE red\n");
}

// Also from who has sent half a request: what is said here of lines holds for both doors.
TEST_F(ServersTest, WhoWaitsForTheStoreKeepsItsPlaceAndWhoIsSilentGivesWay) {
  answers = false;
  limits.connections = 2;
  limits.patience = std::chrono::seconds(60);
  const LineServer server(io, {"127.0.0.1", 0}, pool, limits);
  std::deque<Socket> sockets;
  const auto connect = [&]() -> Socket& {
    sockets.emplace_back(io).connect(loopback(server.port()));
    return sockets.back();
  };
  const auto ask = [&](Socket& socket) {
    const std::size_t before = store.pending.size();
    boost::asio::write(socket, boost::asio::buffer(std::string("GET a\n")));
    EXPECT_TRUE(run_until(io, [&] { return store.pending.size() > before; }));
  };
  Socket& first = connect();
  ask(first);
  Socket& silent = connect();
  EXPECT_EQ(talk(silent, "PING\nGE", "\n"), "PONG\n");
  Socket& third = connect();
  EXPECT_EQ(line(third, "PING"), "PONG\n");
  EXPECT_EQ(line(silent, "T a"), "");
  ask(third);
  EXPECT_EQ(line(connect(), "PING"), "") << "all wait for the store";
  answers = true;
  EXPECT_EQ(talk(first, "", "\n"), "NONE\n");
  EXPECT_EQ(line(connect(), "PING"), "PONG\n");
}

class HttpGatewayTest : public ServersTest {
 protected:
  Socket connect() {
    Socket socket(io);
    socket.connect(loopback(server.port()));
    return socket;
  }
  HttpGateway server{io, {"127.0.0.1", 0}, pool, limits};
};

TEST_F(HttpGatewayTest, CarriesOutRequestsOnOneConnection) {
  Socket socket = connect();
  EXPECT_TRUE(http(socket, "PUT /kv/colour", R"({"value": "red"})").starts_with("HTTP/1.1 200"));
  EXPECT_TRUE(http(socket, "GET /kv/colour").ends_with("\r\n\r\n{\"key\":\"colour\",\"value\":\"red\"}\n"));
  const std::string lost = http(socket, "POST /kv/colour/cas", R"({"expected": "blue", "value": "green"})");
  EXPECT_TRUE(lost.starts_with("HTTP/1.1 409")) << lost;
  EXPECT_TRUE(http(socket, "DELETE /kv/colour").starts_with("HTTP/1.1 200"));
  EXPECT_TRUE(http(socket, "GET /kv/colour").starts_with("HTTP/1.1 404"));
  EXPECT_TRUE(http(socket, "GET /healthz").starts_with("HTTP/1.1 200"));
  const std::string page = talk(socket, "GET /metrics HTTP/1.1\r\nHost: h\r\n\r\n", "requests_waiting 0\n");
  EXPECT_NE(page.find("parley_store_answers_total 5\n"), std::string::npos) << page;
}

TEST_F(HttpGatewayTest, RefusalsHaveAStatusAndAReason) {
  Socket socket = connect();
  EXPECT_TRUE(http(socket, "PUT /kv/colour", "red").starts_with("HTTP/1.1 400"));
  EXPECT_TRUE(http(socket, "GET /elsewhere").starts_with("HTTP/1.1 404"));
  EXPECT_TRUE(http(socket, "PUT /kv/a", "{\"value\": \"" + std::string(40, 'a') + "\"}").starts_with("HTTP/1.1 413"));
  EXPECT_TRUE(http(socket, "PUT /kv/a", std::string(5000, 'a')).starts_with("HTTP/1.1 413"));
  Socket confused = connect();
  const std::string refused = talk(confused, "garbage\r\n\r\n", "}\n");
  EXPECT_TRUE(refused.starts_with("HTTP/1.1 400")) << refused;
  EXPECT_TRUE(refused.ends_with("{\"error\":\"expected a request of HTTP/1.1\"}\n")) << refused;
  Socket negative = connect();
  EXPECT_TRUE(talk(negative, "PUT /kv/a HTTP/1.1\r\nContent-Length: -5\r\n\r\n", "}\n").starts_with("HTTP/1.1 400"));
  answers = false;
  Socket patient = connect();
  EXPECT_TRUE(http(patient, "GET /kv/a").starts_with("HTTP/1.1 504"));
}

TEST_F(HttpGatewayTest, AsksForTheBodyOfWhoWaitsForThat) {
  Socket socket = connect();
  const std::string head = "PUT /kv/a HTTP/1.1\r\nHost: h\r\nContent-Length: 14\r\nExpect: 100-continue\r\n\r\n";
  EXPECT_EQ(talk(socket, head, "\r\n\r\n"), "HTTP/1.1 100 Continue\r\n\r\n");
  EXPECT_TRUE(talk(socket, R"({"value": "b"})", "}\n").starts_with("HTTP/1.1 200"));
}

TEST_F(ServersTest, HalfARequestIsClosedLongBeforeAnIdleConnection) {
  limits.request = std::chrono::milliseconds(30);
  const HttpGateway server(io, {"127.0.0.1", 0}, pool, limits);
  Socket idle(io);
  idle.connect(loopback(server.port()));
  EXPECT_TRUE(http(idle, "GET /healthz").starts_with("HTTP/1.1 200"));
  Socket half(io);
  half.connect(loopback(server.port()));
  EXPECT_EQ(talk(half, "GET /kv/a HT", "}\n"), "");
  EXPECT_TRUE(http(idle, "GET /healthz").starts_with("HTTP/1.1 200"));
}

TEST_F(HttpGatewayTest, IsHealthyWhileTheClusterAnswers) {
  Socket socket = connect();
  answers = false;
  EXPECT_TRUE(http(socket, "GET /kv/a").starts_with("HTTP/1.1 504"));
  const std::string silent = http(socket, "GET /healthz");
  EXPECT_TRUE(silent.starts_with("HTTP/1.1 503")) << silent;
  EXPECT_NE(silent.find("the cluster does not answer"), std::string::npos) << silent;
  answers = true;
  EXPECT_TRUE(http(socket, "GET /kv/a").starts_with("HTTP/1.1 404"));
  EXPECT_TRUE(http(socket, "GET /healthz").starts_with("HTTP/1.1 200"));
}

class ConditionalRequests : public HttpGatewayTest {
 protected:
  static std::string request(const std::string& head, const std::string& field, const std::string& body) {
    return head + " HTTP/1.1\r\nHost: h\r\n" + field + "\r\nContent-Length: " + std::to_string(body.size()) +
           "\r\n\r\n" + body;
  }
  std::string status(const std::string& head, const std::string& field, const std::string& body = {}) {
    Socket socket(io);
    socket.connect(loopback(patient.port()));
    return talk(socket, request(head, field, body), "\r\n\r\n").substr(9, 3);
  }
  HttpGateway patient{io, {"127.0.0.1", 0}, pool, {}};
};

TEST_F(ConditionalRequests, WriteOnlyIfTheConditionHolds) {
  EXPECT_EQ(status("PUT /kv/a", "If-Match: *", R"({"value": "0"})"), "412");
  EXPECT_EQ(status("GET /kv/a", "If-Match: *"), "404");
  EXPECT_EQ(status("PUT /kv/a", "If-None-Match: *", R"({"value": "1"})"), "200");
  EXPECT_EQ(status("PUT /kv/a", "If-None-Match: *", R"({"value": "2"})"), "412");
  EXPECT_EQ(status("DELETE /kv/a", "If-Match: \"tag\""), "412");
  EXPECT_EQ(status("POST /kv/a/cas", "If-Match: *", R"({"expected": "0", "value": "3"})"), "409");
  EXPECT_EQ(status("PUT /kv/a", "Content-Range: bytes 0-13/99", R"({"value": "4"})"), "400");
  EXPECT_EQ(status("PUT /kv/a", "If-None-Match: \"x\"\r\nIf-None-Match: *", R"({"value": "2"})"), "412");
  EXPECT_EQ(status("GET /kv/a", "If-None-Match: *"), "304");
  EXPECT_EQ(store.texts["a"], "1");
  EXPECT_EQ(status("DELETE /kv/a", "If-Match: *"), "200");
  EXPECT_EQ(store.texts["a"], "");
}

TEST_F(ConditionalRequests, LoseARaceWithoutOverwriting) {
  Socket socket(io);
  socket.connect(loopback(patient.port()));
  boost::asio::write(socket, boost::asio::buffer(request("PUT /kv/a", "If-None-Match: *", R"({"value": "late"})")));
  ASSERT_TRUE(run_until(io, [&] { return !store.pending.empty(); }));
  store.texts["a"] = "first";
  EXPECT_TRUE(talk(socket, "", "}\n").starts_with("HTTP/1.1 412"));
  EXPECT_EQ(store.texts["a"], "first");
}

TEST_F(HttpGatewayTest, NamesTheAllowedMethods) {
  Socket socket = connect();
  EXPECT_NE(http(socket, "DELETE /metrics").find("\r\nAllow: GET, HEAD\r\n"), std::string::npos);
  EXPECT_NE(http(socket, "GET /kv/a/cas").find("\r\nAllow: POST\r\n"), std::string::npos);
  EXPECT_NE(http(socket, "POST /kv/cas").find("\r\nAllow: GET, HEAD, PUT, DELETE\r\n"), std::string::npos);
}

TEST_F(LineServerTest, RunsNoCommandFromTheBodyOfAnHttpRequest) {
  Socket socket = connect();
  EXPECT_EQ(line(socket, "SET version HTTP/1.1"), "OK\n");
  EXPECT_EQ(talk(socket, "POST / HTTP/1.1\r\nHost: h\r\n\r\nSET a 1\n", "OK\n"),
            "ERROR this port does not serve HTTP\n");
  EXPECT_FALSE(store.texts.contains("a"));
}

TEST_F(ServersTest, LinesNeedTheTokenFirst) {
  const LineServer server(io, {"127.0.0.1", 0}, pool, {}, "secret");
  const auto session = [&](const std::string& lines) {
    Socket socket(io);
    socket.connect(loopback(server.port()));
    return talk(socket, lines, "NONE\n");
  };
  EXPECT_EQ(session("SET a 1\nGET b\n"), "ERROR expected AUTH and the gateway's token\n");
  EXPECT_EQ(session("AUTH secreT\nSET a 1\n"), "ERROR expected AUTH and the gateway's token\n");
  EXPECT_EQ(session("AUTH secret\r\nGET a\n"), "OK\nNONE\n");
}

TEST_F(ServersTest, APortInUseIsAnErrorThatSaysSo) {
  const LineServer first(io, {"127.0.0.1", 0}, pool, limits);
  EXPECT_THROW(HttpGateway(io, {"127.0.0.1", first.port()}, pool, limits), EnvironmentError);
}

}  // namespace
}  // namespace parley::store
