// Generates load on a store and measures how long answers take.
//
// Closed loop: so many askers, each of which asks again as soon as it is answered; a slow store is asked less, so its
// latencies say little of what users of a given demand would see. Open loop: requests come at a rate of their own, at
// random (Poisson), and wait when all sessions are busy. Their latency counts from when they were to be made, not from
// when they could be, so that a store that stops for a second is charged with all who came in that second (G. Tene's
// coordinated omission).
//
// Thread safety: none; everything happens on the io_context's thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "net/store/load/histogram.hpp"
#include "net/store/load/workload.hpp"
#include "net/tcp/guard.hpp"
#include "net/tcp/rate.hpp"

namespace parley::store {

struct LoadOptions {
  Mix mix = {};
  double rate = 0;                             // requests a second, open loop; 0: closed loop
  std::uint32_t askers = 1;                    // closed loop
  std::chrono::duration<double> warm_up{1};    // requests that begin in it are not measured
  std::chrono::duration<double> length{10};    // after it
  std::chrono::duration<double> patience{10};  // for the last answers
  std::uint64_t seed = 1;
  std::string run = {};  // see Workload
  // Open loop: further requests wait here and not behind `submit`, so the history has their real send times.
  std::uint64_t max_in_flight = ~std::uint64_t{0};
};

// One request of a run, as the store's user saw it. Times are nanoseconds since its beginning.
struct Exchange {
  std::uint32_t client = 0;  // the asker; in an open loop each request has one of its own
  Request request;
  std::optional<Answer> answer;
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;
  std::uint64_t due = 0;  // latency counts from here, so it includes the wait for a free session
};

struct LoadReport {
  Histogram latency;           // nanoseconds, of what was measured
  std::uint64_t answered = 0;  // all, within the warm-up too
  std::uint64_t served = 0;    // of these, within `seconds`: an overloaded store answers the rest later
  std::uint64_t unanswered = 0;
  std::uint64_t turned_away = 0;  // open loop: not asked, as too many waited already or the patience ended
  double seconds = 0;             // measured
  std::vector<Exchange> history;  // in order of asking
};

class Load {
 public:
  // Asks the store; calls `done` once, or never.
  using Submit = std::function<void(Request, std::function<void(const Answer&)> done)>;

  Load(boost::asio::io_context& io, LoadOptions options, Submit submit);

  // `over` is called when all are answered, or the patience has ended.
  void start(std::function<void()> over);

  // Asks nothing any more; what was measured counts up to now.
  void stop();

  std::uint64_t answered() const { return report_.answered; }
  LoadReport take() { return std::move(report_); }

 private:
  std::uint64_t now() const;
  void ask(std::uint32_t client, std::uint64_t due);
  void on_answer(std::size_t index, const Answer& answer);
  void arrive();
  void send_backlog();
  void await_last_answers();
  void finish_when_answered();

  boost::asio::steady_timer arrival_;
  boost::asio::steady_timer end_;
  LoadOptions options_;
  Submit submit_;
  Workload workload_;
  Rng rng_;
  std::function<void()> over_;
  tcp::TimePoint begin_;
  std::uint64_t warm_until_ = 0;
  std::uint64_t until_ = 0;
  double next_arrival_ = 0;
  std::uint64_t waiting_ = 0;
  std::deque<std::uint64_t> backlog_;  // due times of requests that are not yet sent
  bool stopped_ = false;
  LoadReport report_;
  tcp::LifeGuard guard_;
};

}  // namespace parley::store
