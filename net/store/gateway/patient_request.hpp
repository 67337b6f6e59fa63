// One request to a pool of sessions after the other, each with a limit of time for its answer.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/steady_timer.hpp>

#include "net/store/gateway/session_pool.hpp"

namespace parley::store {

class PatientRequest {
 public:
  // `pool` must live as long as the context runs.
  PatientRequest(const boost::asio::any_io_executor& executor, SessionPool& pool, std::chrono::milliseconds patience)
      : timer_(executor), pool_(pool), patience_(patience) {}

  // `done` gets the answer, or none and the reason. It may own this object: the context keeps it, and calls or drops
  // it. REQUIRES: nothing is under way.
  using Done = std::function<void(const std::optional<Answer>&, const std::string& why)>;
  void ask(Request request, Done done);

 private:
  boost::asio::steady_timer timer_;
  SessionPool& pool_;
  std::chrono::milliseconds patience_;
};

}  // namespace parley::store
