// Sockets that no child program inherits. Asio opens its own without SOCK_CLOEXEC, and a child would then keep a
// node's port after the node has ended.
#pragma once

#include <cerrno>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

#include <boost/asio/ip/tcp.hpp>

#include "net/tcp/transport_types.hpp"

namespace parley::tcp {

using Endpoints = std::vector<boost::asio::ip::tcp::endpoint>;

// Of a socket or an acceptor.
template <class Socket>
boost::system::error_code open_socket(Socket& socket, const boost::asio::ip::tcp& protocol) {
  const int descriptor = ::socket(protocol.family(), SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return {errno, boost::system::system_category()};
  boost::system::error_code error;
  socket.assign(protocol, descriptor, error);
  if (error) ::close(descriptor);
  return error;
}

// All addresses of a name, each once. Waits for the name server. Thread-safe.
Endpoints resolve(const Address& address, boost::system::error_code& error);

}  // namespace parley::tcp
