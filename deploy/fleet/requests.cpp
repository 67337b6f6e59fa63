#include "deploy/fleet/requests.hpp"

#include <optional>

#include <boost/mp11/algorithm.hpp>

#include "support/error.hpp"

namespace parley::deploy::hosts::request {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Describe, files)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Reserve, address, port, count)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Prepare, experiment, cluster, processes, seed, traces, log_level, keys, own, load,
                                   follows, offer)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(GiveCue, cue)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Listen, address, listen, port, token)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Probe, targets)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Start, tick_zero)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Kill, kill, process, at)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Fetch, files)

nlohmann::json write(const Any& request) {
  nlohmann::json message;
  const auto fill = [&]<class Request>(const Request& fields) {
    if constexpr (!std::is_empty_v<Request>) to_json(message, fields);
    message["do"] = Request::kName;
  };
  std::visit(fill, request);
  return message;
}

Any read(const nlohmann::json& message) {
  const std::string name = message.at("do");
  std::optional<Any> request;
  boost::mp11::mp_for_each<Any>([&]<class Request>(Request fields) {
    if (name != Request::kName) return;
    if constexpr (!std::is_empty_v<Request>) from_json(message, fields);
    request.emplace(std::move(fields));
  });
  if (!request) throw EnvironmentError("the controller has sent the unknown request " + name);
  return std::move(*request);
}

}  // namespace parley::deploy::hosts::request
