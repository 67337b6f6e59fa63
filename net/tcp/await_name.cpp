#include "net/tcp/await_name.hpp"

#include <chrono>
#include <netdb.h>
#include <poll.h>

namespace parley::tcp {

bool name_resolves(const std::string& host) {
  const addrinfo hints{};
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0) return false;
  ::freeaddrinfo(found);
  return true;
}

bool await_name(const std::string& host, const std::function<bool(double)>& keep_waiting,
                const std::function<bool(const std::string&)>& resolves) {
  constexpr int kPauseMs = 250;  // DNS offers no event to wait for
  const auto begin = std::chrono::steady_clock::now();
  while (!resolves(host)) {
    if (!keep_waiting(std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count())) return false;
    ::poll(nullptr, 0, kPauseMs);
  }
  return true;
}

}  // namespace parley::tcp
