// Names that are slow or have several addresses, and sockets in child programs.
#include "net/tcp/connector.hpp"

#include <dlfcn.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <latch>
#include <netdb.h>

#include <boost/asio/io_context.hpp>

#include "net/tcp/listen.hpp"
#include "support/error.hpp"

inline std::latch& end_of_silence() {
  static const auto latch = std::make_unique<std::latch>(1);
  return *latch;
}

// In place of the C library's. silent.test gets no answer until the test says so, and dual.test has two addresses.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int getaddrinfo(const char* name, const char* port, const addrinfo* hints, addrinfo** found) {
  const auto real = reinterpret_cast<decltype(&getaddrinfo)>(dlsym(RTLD_NEXT, "getaddrinfo"));
  const std::string_view host = name == nullptr ? "" : name;
  if (host == "silent.test") return end_of_silence().wait(), EAI_AGAIN;
  if (host != "dual.test") return real(name, port, hints, found);
  const int status = real("127.0.0.2", port, hints, found);
  return status != 0 ? status : real("127.0.0.1", port, hints, &(*found)->ai_next);
}

namespace parley::tcp {
namespace {

using Socket = boost::asio::ip::tcp::socket;

class Connecting : public testing::Test {
 protected:
  std::uint16_t listen(const std::string& host) {
    acceptor.open({host, 0});
    acceptor.start([this](Socket socket) { return accepted.push_back(std::move(socket)), Duration::zero(); });
    return acceptor.endpoint().port();
  }

  // Closed if it has failed.
  Socket connect(const Address& address) {
    std::optional<Socket> result;
    Connector connector(io, address, std::chrono::milliseconds(200));
    connector.connect(
        [&](boost::system::error_code error, Socket socket) { result = error ? Socket(io) : std::move(socket); });
    while (!result && io.run_one_for(std::chrono::seconds(60)) > 0) continue;
    return std::move(result).value();
  }

  boost::asio::io_context io;
  Acceptor acceptor{io};
  std::vector<Socket> accepted;
};

TEST_F(Connecting, ASilentNameDelaysNoOther) {
  const std::uint16_t port = listen("127.0.0.1");
  std::optional<boost::system::error_code> ending;
  Connector silent(io, {"silent.test", port}, std::chrono::milliseconds(200));
  silent.connect([&](boost::system::error_code error, Socket) { ending = error; });
  for (const char* host : {"127.0.0.1", "dual.test"}) EXPECT_TRUE(connect({host, port}).is_open()) << host;
  EXPECT_FALSE(ending);
  end_of_silence().count_down();
  while (!ending && io.run_one_for(std::chrono::seconds(60)) > 0) continue;
  EXPECT_TRUE(ending.value().failed());
}

// A listener whose queue is full drops further packets.
TEST_F(Connecting, AnAddressThatDropsPacketsIsPassedOver) {
  const boost::asio::ip::tcp::endpoint dead(boost::asio::ip::make_address("127.0.0.2"), listen("127.0.0.1"));
  boost::asio::ip::tcp::acceptor full(io, dead);
  full.listen(0);
  Socket filler(io);
  filler.connect(dead);
  EXPECT_EQ(connect({"dual.test", dead.port()}).remote_endpoint().address().to_string(), "127.0.0.1");
}

TEST_F(Connecting, AListenerHasAllAddressesOfItsName) {
  const std::uint16_t port = listen("dual.test");
  for (const char* host : {"127.0.0.1", "127.0.0.2"}) EXPECT_TRUE(connect({host, port}).is_open()) << host;
  EXPECT_THROW(Acceptor(io).open({"127.0.0.1", port}), EnvironmentError);
}

TEST_F(Connecting, NoSocketReachesAChildProgram) {
  const auto inherited_sockets = [] {
    int count = 0;
    for (int descriptor = 0, type = 0; descriptor < 1024; ++descriptor) {
      socklen_t size = sizeof type;
      if (getsockopt(descriptor, SOL_SOCKET, SO_TYPE, &type, &size) == 0 && fcntl(descriptor, F_GETFD) == 0) ++count;
    }
    return count;
  };
  const int before = inherited_sockets();
  const Socket dialled = connect({"127.0.0.1", listen("127.0.0.1")});
  while (accepted.empty() && io.run_one_for(std::chrono::seconds(60)) > 0) continue;
  ASSERT_TRUE(dialled.is_open() && accepted.size() == 1);
  EXPECT_EQ(inherited_sockets(), before);
}

}  // namespace
}  // namespace parley::tcp
