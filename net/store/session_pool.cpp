#include "net/store/session_pool.hpp"

#include <algorithm>
#include <utility>

namespace parley::store {

void SessionPool::add(const Open& open) {
  const std::size_t index = slots_.size();
  Session::Callbacks callbacks;
  callbacks.on_ready = [this, index] { on_ready(index); };
  callbacks.on_answer = [this, index](const Answer& answer) { on_answer(index, answer); };
  callbacks.on_failure = [this](const std::string& why) { on_failure_(why); };
  slots_.push_back({open(std::move(callbacks)), true, {}});
}

void SessionPool::start() {
  for (Slot& slot : slots_) slot.session->start();
}

SessionPool::Ticket SessionPool::submit(Request request, Done done) {
  queue_.push_back({++last_, std::move(request), std::move(done)});
  dispatch();
  return last_;
}

// A session that refuses has something under way from before a restart, and says when it is over.
void SessionPool::dispatch() {
  for (Slot& slot : slots_) {
    if (queue_.empty() || stopping_) return;
    if (slot.busy) continue;
    slot.busy = true;
    if (!slot.session->ask(queue_.front().request)) continue;
    slot.current = std::move(queue_.front());
    queue_.pop_front();
  }
}

void SessionPool::on_ready(std::size_t index) {
  ++open_;
  unanswered_ = 0;  // opening took an answer from the cluster
  slots_[index].busy = false;
  dispatch();
}

void SessionPool::on_answer(std::size_t index, const Answer& answer) {
  Slot& slot = slots_[index];
  const Waiting over = std::exchange(slot.current, {});
  unanswered_ = 0;
  slot.busy = false;
  dispatch();
  if (!over.done) return;
  ++answered_;
  over.done(answer);
}

bool SessionPool::give_up(Ticket ticket) {
  ++given_up_;
  ++unanswered_;
  for (Slot& slot : slots_)
    if (slot.busy && slot.current.ticket == ticket) slot.current.done = nullptr;
  return std::erase_if(queue_, [&](const Waiting& waiting) { return waiting.ticket == ticket; }) > 0;
}

void SessionPool::stop(std::chrono::milliseconds limit, std::function<void()> done) {
  stopping_ = true;
  const auto left = std::make_shared<std::size_t>(slots_.size());
  for (Slot& slot : slots_)
    slot.session->stop(limit, [left, done] {
      if (--*left == 0) done();
    });
}

PoolMetrics SessionPool::metrics() const {
  const auto busy = std::count_if(slots_.begin(), slots_.end(), [](const Slot& slot) { return slot.busy; });
  return {last_,         answered_, given_up_, unanswered_, slots_.size(), static_cast<std::size_t>(busy),
          queue_.size(), open_};
}

}  // namespace parley::store
