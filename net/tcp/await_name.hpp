// Waiting for a host name to resolve. The DNS record of a Kubernetes pod may appear after its process has started.
#pragma once

#include <functional>
#include <string>

namespace parley::tcp {

bool name_resolves(const std::string& host);

// Retries every 250 ms until the name resolves (true) or `keep_waiting`, given the seconds so far, declines.
bool await_name(const std::string& host, const std::function<bool(double)>& keep_waiting,
                const std::function<bool(const std::string&)>& resolves = name_resolves);

}  // namespace parley::tcp
