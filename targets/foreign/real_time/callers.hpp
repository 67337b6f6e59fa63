// The clients of a run in real time: what they ask, and how long they wait.
#pragma once

#include "targets/foreign/real_time/run.hpp"
#include "targets/foreign/workloads/caller_log.hpp"

namespace parley::foreign {

inline constexpr auto kReplyPatience = static_cast<Microseconds>(1000 * kPatienceMilliseconds);

class Callers {
 public:
  Callers(const Instance& instance, Rng rng, Router& router, RealTimeRun& run);
  Callers(const Callers&) = delete;
  Callers& operator=(const Callers&) = delete;

  bool has_idle() const { return !idle_.empty(); }
  // These three send one request each, and REQUIRE has_idle().
  void ask();
  // A read of a key in the monitor's `unread`, which must have one.
  void reread();
  // A request to this node, of the kind that the verdicts still lack.
  void probe(std::uint32_t rank);  // among the correct nodes

  void receive(ProcessId client, const Message& message);
  // Frees the clients that have waited too long. Their replies still count.
  void time_out();
  // Frees all clients, and expects no reply to their requests any more.
  void give_up();
  // Later requests are final. They use fresh keys, so that no write covers up the loss of an earlier one.
  void end_faults();

  Microseconds timeout() const { return std::max(least_timeout_, 2 * slowest_); }
  // Whether a request is open, and the nodes have not been silent for so long that it must be lost.
  bool expects_reply() const;
  // When the latest reply to a request of the faulty phase arrived.
  Microseconds backlog_end() const { return backlog_end_; }
  // How the requests of the faulty phase missed --availability; empty if they did not.
  std::string shortfall() const;
  // Whether they would miss it even if every reply, however late, were a success.
  bool lacks_replies() const;

 private:
  struct Unanswered {
    Microseconds asked = 0;
    bool is_final = false;
  };

  // Both are for the first idle client.
  Request draw();
  void send(const Request& request);
  Request as_reread(Request request);

  const Instance& instance_;
  Rng rng_;
  Choices choices_;
  Router& router_;
  RealTimeRun& run_;
  Microseconds least_timeout_;
  Microseconds slowest_ = 0;  // of the recent replies
  Microseconds last_activity_ = 0;
  Microseconds backlog_end_ = 0;
  CallerLog log_;
  std::vector<Microseconds> asked_at_;  // by client
  std::deque<std::uint32_t> idle_;
  std::map<std::int64_t, Unanswered> unanswered_;  // by request id
  std::int64_t last_reread_ = 0;
  bool is_final_ = false;
  std::uint64_t asked_ = 0;   // in the faulty phase
  std::uint64_t served_ = 0;  // of those, in time
  std::uint64_t answered_ = 0;
};

}  // namespace parley::foreign
