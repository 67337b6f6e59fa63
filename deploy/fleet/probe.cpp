#include "deploy/fleet/probe.hpp"

#include <ifaddrs.h>
#include <list>
#include <net/if.h>

#include <boost/asio/read.hpp>

#include "deploy/fleet/channel.hpp"
#include "deploy/fleet/host_facts.hpp"
#include "net/tcp/connector.hpp"
#include "support/error.hpp"

namespace parley::deploy::hosts {
namespace {

using ProbeSocket = boost::asio::ip::tcp::socket;
constexpr int kProbeRoundTrips = 5;
constexpr std::chrono::milliseconds kProbeTimePerAddress{3500};  // a lost SYN is repeated after 1 and 3 seconds

bool is_own_address(const std::string& host) {
  boost::asio::io_context io;
  tcp::Acceptor trial(io);
  try {
    trial.open({host, 0});
  } catch (const EnvironmentError&) {
    return false;
  }
  const boost::asio::ip::address bound = trial.endpoint().address();
  return !bound.is_loopback() || host == "localhost" || host == bound.to_string();
}

void answer_probes(const std::shared_ptr<ProbeSocket>& socket, std::uint64_t token, int left) {
  socket->async_wait(ProbeSocket::wait_read, [=](boost::system::error_code error) {
    char byte = 0;
    if (!error) socket->non_blocking(true, error);
    if (!error) socket->read_some(boost::asio::buffer(&byte, 1), error);
    if (error == boost::asio::error::would_block) return answer_probes(socket, token, left);
    if (!error) socket->write_some(boost::asio::buffer(&token, sizeof token), error);
    if (!error && left > 1) answer_probes(socket, token, left - 1);
  });
}

class Prober {
 public:
  Prober(boost::asio::io_context& io, const nlohmann::json& target)
      : connector_(io, {target.at("address"), target.at("port")}, kProbeTimePerAddress),
        socket_(io),
        token_(target.at("token")) {
    connector_.connect([this](const boost::system::error_code& error, ProbeSocket socket) {
      socket_ = std::move(socket);
      if (error != boost::asio::error::timed_out && !fails(error)) ask(kProbeRoundTrips);
    });
  }

  const nlohmann::json& result() const { return result_; }

 private:
  bool fails(const boost::system::error_code& error) {
    if (error) result_ = error.message();
    return error.failed();
  }

  void ask(int left) {
    const Clock::time_point begin = Clock::now();
    boost::system::error_code unsent;
    socket_.write_some(boost::asio::buffer("?", 1), unsent);
    if (fails(unsent)) return;
    const auto on_answer = [this, begin, left](const boost::system::error_code& error, std::size_t) {
      if (fails(error)) return;
      const double took = std::chrono::duration<double, std::milli>(Clock::now() - begin).count();
      result_ = result_.is_number() ? std::min(took, result_.get<double>()) : took;
      if (answer_ != token_) result_ = "another program answers there";
      if (answer_ == token_ && left > 1) ask(left - 1);
    };
    boost::asio::async_read(socket_, boost::asio::buffer(&answer_, sizeof answer_), on_answer);
  }

  tcp::Connector connector_;
  ProbeSocket socket_;
  std::uint64_t token_;
  std::uint64_t answer_ = 0;
  nlohmann::json result_ = "no answer";
};

}  // namespace

std::string listening_address(const std::string& advertised) {
  for (const std::string& address : {advertised, ssh_address()})
    if (!address.empty() && is_own_address(address)) return address;
  ifaddrs* first = nullptr;
  if (getifaddrs(&first) != 0) return advertised;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, freeifaddrs);
  for (const ifaddrs* at = first; at != nullptr; at = at->ifa_next)
    if (at->ifa_addr != nullptr && at->ifa_addr->sa_family == AF_INET &&
        (at->ifa_flags & (IFF_UP | IFF_LOOPBACK)) == IFF_UP)
      return boost::asio::ip::address_v4(ntohl(reinterpret_cast<const sockaddr_in*>(at->ifa_addr)->sin_addr.s_addr))
          .to_string();
  return advertised;
}

ProbeListener::ProbeListener(const tcp::Address& address, std::uint64_t token) {
  acceptor_.open(address);
  port_ = acceptor_.endpoint().port();
  acceptor_.start([token](ProbeSocket socket) {
    answer_probes(std::make_shared<ProbeSocket>(std::move(socket)), token, kProbeRoundTrips);
    return tcp::Duration::zero();
  });
  thread_ = std::jthread([this] { io_.run(); });
}

nlohmann::json probe_hosts(const nlohmann::json& targets) {
  constexpr auto kPatience = kProbeTimePerAddress + std::chrono::milliseconds(1500);  // time for a second address
  boost::asio::io_context io;
  std::list<Prober> probers;
  for (const nlohmann::json& target : targets) probers.emplace_back(io, target);
  io.run_for(kPatience);
  nlohmann::json results = nlohmann::json::array();
  for (const Prober& prober : probers) results.push_back(prober.result());
  return results;
}

}  // namespace parley::deploy::hosts
