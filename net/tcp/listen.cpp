#include "net/tcp/listen.hpp"

#include <string>
#include <string_view>

#include <boost/asio/error.hpp>

#include "net/tcp/cluster.hpp"
#include "support/error.hpp"

namespace parley::tcp {

namespace {

std::string_view advice_on(const boost::system::error_code& error, bool resolved) {
  if (!resolved) return "expected the name or an address of this host";
  if (error == boost::asio::error::address_in_use) return "choose a free port of this host";
  if (error == boost::system::errc::address_not_available) return "this host has no such address";
  if (error == boost::asio::error::access_denied)
    return "ports below 1024 need root or CAP_NET_BIND_SERVICE; choose a higher port";
  return "expected a free port of this host";
}

}  // namespace

void open_listener(boost::asio::ip::tcp::acceptor& acceptor, const Address& address) {
  using boost::asio::ip::tcp;
  boost::system::error_code error;
  tcp::resolver resolver(acceptor.get_executor());
  const auto found = resolver.resolve(address.host, std::to_string(address.port),
                                      tcp::resolver::numeric_service | tcp::resolver::passive, error);
  const bool resolved = !error;
  if (resolved) {
    const tcp::endpoint endpoint = found.begin()->endpoint();
    acceptor.open(endpoint.protocol(), error);
    if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor.bind(endpoint, error);
    if (!error) acceptor.listen(boost::asio::socket_base::max_listen_connections, error);
  }
  if (error)
    throw EnvironmentError("cannot listen on " + to_text(address) + ": " + error.message() + "; " +
                           std::string(advice_on(error, resolved)));
}

}  // namespace parley::tcp
