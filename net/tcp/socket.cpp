#include "net/tcp/socket.hpp"

#include <algorithm>
#include <string>

#include <boost/asio/io_context.hpp>

namespace parley::tcp {

Endpoints resolve(const Address& address, boost::system::error_code& error) {
  using Resolver = boost::asio::ip::tcp::resolver;
  boost::asio::io_context unused;
  Endpoints all;
  for (const auto& found :
       Resolver(unused).resolve(address.host, std::to_string(address.port), Resolver::numeric_service, error))
    if (!std::ranges::contains(all, found.endpoint())) all.push_back(found.endpoint());
  return all;
}

}  // namespace parley::tcp
