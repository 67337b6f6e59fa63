// A store in one place, behind sessions that answer when a test lets them.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "net/store/gateway/session_pool.hpp"

namespace parley::store::test {

struct FakeStore {
  std::map<std::string, std::string> texts;
  std::deque<std::function<void()>> pending;  // answers to come, in order of asking

  Answer carry_out(const Request& request) {
    std::string& text = texts[request.text.name];
    const bool done = request.call != Call::kCompareAndSet || text == request.text.expected;
    if (done && request.call != Call::kGet) text = request.text.value;
    return {done, 0, text};
  }

  bool answer_next() {
    if (pending.empty()) return false;
    const auto next = std::move(pending.front());
    pending.pop_front();
    next();
    return true;
  }
};

class FakeSession : public Session {
 public:
  // `owes`: something is under way from before a restart.
  FakeSession(FakeStore& store, Callbacks callbacks, bool owes)
      : store_(store), callbacks_(std::move(callbacks)), busy_(owes) {}

  void start() override {
    const bool owes = busy_;  // whoever hears that it is ready may ask at once
    callbacks_.on_ready();
    if (owes) answer({true, 0, "of before"});
  }
  bool ask(const Request& request) override {
    if (busy_) return false;
    busy_ = true;
    answer(store_.carry_out(request));
    return true;
  }
  void stop(std::chrono::milliseconds, std::function<void()> done) override { done(); }
  tcp::NodeMetrics metrics() const override { return {}; }

 private:
  void answer(Answer answer) {
    store_.pending.push_back([this, answer = std::move(answer)] {
      busy_ = false;
      callbacks_.on_answer(answer);
    });
  }

  FakeStore& store_;
  Callbacks callbacks_;
  bool busy_;
};

inline void fill(SessionPool& pool, FakeStore& store, std::size_t sessions, bool owes = false) {
  for (std::size_t at = 0; at < sessions; ++at)
    pool.add(
        [&](Session::Callbacks callbacks) { return std::make_unique<FakeSession>(store, std::move(callbacks), owes); });
}

}  // namespace parley::store::test
