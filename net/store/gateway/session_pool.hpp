// Shares the sessions of one process among all who ask: a request goes to the first session that is free, and waits in
// order while none is.
//
// That is linearizable whichever session it goes to: who asks again only after an answer is ordered by time. A request
// that was given up may still be carried out, once.
//
// Thread safety: none; everything happens on the io_context's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <queue>
#include <vector>

#include "net/store/gateway/admission_limit.hpp"
#include "net/store/session.hpp"

namespace parley::store {

struct PoolMetrics {
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;
  std::uint64_t given_up = 0;    // by those who asked, before an answer
  std::uint64_t unanswered = 0;  // given up since the cluster last answered anybody
  std::size_t sessions = 0;
  std::size_t busy = 0;
  std::size_t waiting = 0;
  std::size_t open = 0;  // sessions that have become ready
};

class SessionPool {
 public:
  using Done = std::function<void(const Answer&)>;
  using Ticket = std::uint64_t;

  // Makes a session that tells these callbacks.
  using Open = std::function<std::unique_ptr<Session>(Session::Callbacks)>;

  // `on_failure` is told what ends a session, its disk for instance.
  explicit SessionPool(std::function<void(const std::string&)> on_failure) : on_failure_(std::move(on_failure)) {}

  // Opening takes a request. Beyond this number, sessions open in eight waves, so as not to overload the store.
  static constexpr std::size_t kOpenAtOnce = 256;

  // REQUIRES: not started.
  void add(const Open& open);
  void admit_by(const AdmissionLimit& limit) { admission_ = limit; }
  // Nothing is asked until all sessions are open, or after one has failed: any of them may know of a loss.
  void require_all() { requires_all_ = true; }
  void start();

  // `done` is called once, unless the request is given up before, and never within this call.
  Ticket submit(Request request, Done done);

  // True when the request had not been asked and never will be. False: it may have happened, or may yet.
  bool give_up(Ticket ticket);

  void stop(std::chrono::milliseconds limit, std::function<void()> done);

  std::size_t size() const { return slots_.size(); }
  const Session& session(std::size_t index) const { return *slots_[index].session; }
  PoolMetrics metrics() const;

 private:
  struct Waiting {
    Ticket ticket = 0;
    Request request;
    Done done;
  };
  struct Slot {
    std::unique_ptr<Session> session;
    bool busy = true;  // until it is ready
    Waiting current;
    double asked = 0;  // in seconds
  };

  void on_ready(std::size_t index);
  void on_answer(std::size_t index, const Answer& answer);
  void set_free(std::size_t index);
  void dispatch();

  std::function<void(const std::string&)> on_failure_;
  std::vector<Slot> slots_;
  std::priority_queue<std::size_t, std::vector<std::size_t>, std::greater<>> free_;  // slots
  std::size_t started_ = 0;
  std::deque<Waiting> queue_;
  AdmissionLimit admission_;
  std::size_t under_way_ = 0;
  Ticket last_ = 0;
  std::size_t open_ = 0;
  bool requires_all_ = false;
  bool has_failed_ = false;
  bool stopping_ = false;
  std::uint64_t answered_ = 0;
  std::uint64_t given_up_ = 0;
  std::uint64_t unanswered_ = 0;
};

}  // namespace parley::store
