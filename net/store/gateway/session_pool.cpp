#include "net/store/gateway/session_pool.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace parley::store {
namespace {

double pool_seconds() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

}  // namespace

void SessionPool::add(const Open& open) {
  const std::size_t index = slots_.size();
  Session::Callbacks callbacks;
  callbacks.on_ready = [this, index] { on_ready(index); };
  callbacks.on_answer = [this, index](const Answer& answer) { on_answer(index, answer); };
  callbacks.on_failure = [this](const std::string& why) {
    has_failed_ = true;
    on_failure_(why);
  };
  slots_.push_back({open(std::move(callbacks)), true, {}});
}

void SessionPool::start() {
  const std::size_t wave = std::max(kOpenAtOnce, slots_.size() / 8);
  while (!stopping_ && started_ < std::min(slots_.size(), open_ + wave)) slots_[started_++].session->start();
}

void SessionPool::set_free(std::size_t index) {
  if (std::exchange(slots_[index].busy, false)) free_.push(index);
  dispatch();
}

SessionPool::Ticket SessionPool::submit(Request request, Done done) {
  queue_.push_back({++last_, std::move(request), std::move(done)});
  dispatch();
  return last_;
}

// A session that refuses has something under way from before a restart, and says when it is over.
void SessionPool::dispatch() {
  if (requires_all_ && (has_failed_ || open_ < slots_.size())) return;
  while (!queue_.empty() && !free_.empty() && !stopping_) {
    const double now = pool_seconds();
    if (!admission_.admit(now, under_way_)) return;
    Slot& slot = slots_[free_.top()];
    free_.pop();
    slot.busy = true;
    if (!slot.session->ask(queue_.front().request)) continue;
    slot.current = std::move(queue_.front());
    slot.asked = now;
    ++under_way_;
    queue_.pop_front();
  }
}

void SessionPool::on_ready(std::size_t index) {
  ++open_;
  unanswered_ = 0;  // opening took an answer from the cluster
  set_free(index);
  start();
}

void SessionPool::on_answer(std::size_t index, const Answer& answer) {
  Slot& slot = slots_[index];
  const Waiting over = std::exchange(slot.current, {});
  if (over.ticket != 0) admission_.on_answer(slot.asked, pool_seconds(), under_way_--);
  unanswered_ = 0;
  set_free(index);
  if (!over.done || (requires_all_ && has_failed_)) return;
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
  while (started_ > 0 && started_ < slots_.size()) slots_[started_++].session->start();  // only then can it stop
  for (Slot& slot : slots_)
    slot.session->stop(limit, [left, done] {
      if (--*left == 0) done();
    });
}

PoolMetrics SessionPool::metrics() const {
  return {last_, answered_, given_up_, unanswered_, slots_.size(), slots_.size() - free_.size(), queue_.size(), open_};
}

}  // namespace parley::store
