#include "net/store/load/load.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace parley::store {
namespace {

constexpr std::uint64_t kMostWaiting = 1'000'000;

std::uint64_t nanoseconds(std::chrono::duration<double> duration) {
  return static_cast<std::uint64_t>(duration.count() * 1e9);
}

}  // namespace

Load::Load(boost::asio::io_context& io, LoadOptions options, Submit submit)
    : arrival_(io),
      end_(io),
      options_(std::move(options)),
      submit_(std::move(submit)),
      workload_(options_.mix, options_.seed, options_.run),
      rng_(Rng::stream(options_.seed, 1)) {}

std::uint64_t Load::now() const {
  return static_cast<std::uint64_t>(std::chrono::nanoseconds(tcp::Clock::now() - begin_).count());
}

void Load::start(std::function<void()> over) {
  over_ = std::move(over);
  begin_ = tcp::Clock::now();
  warm_until_ = nanoseconds(options_.warm_up);
  until_ = warm_until_ + nanoseconds(options_.length);
  end_.expires_after(std::chrono::nanoseconds(until_));
  end_.async_wait(guard_([this](boost::system::error_code error) {
    if (!error) stop();
  }));
  if (options_.rate > 0) return arrive();
  for (std::uint32_t client = 0; client < options_.askers; ++client) ask(client, now());
}

void Load::ask(std::uint32_t client, std::uint64_t due) {
  const std::size_t index = report_.history.size();
  report_.history.push_back({client, workload_.next(), std::nullopt, now(), 0, due});
  ++waiting_;
  submit_(report_.history.back().request, guard_([this, index](const Answer& answer) { on_answer(index, answer); }));
}

void Load::on_answer(std::size_t index, const Answer& answer) {
  Exchange& exchange = report_.history[index];
  if (exchange.answer || !over_) return;
  exchange.answer = answer;
  exchange.answered = now();
  --waiting_;
  ++report_.answered;
  if (exchange.answered >= warm_until_ && exchange.answered < until_) ++report_.served;
  if (exchange.due >= warm_until_ && exchange.due < until_) report_.latency.record(exchange.answered - exchange.due);
  workload_.learn(exchange.request.text.name, answer.text);
  const bool is_late = stopped_ || exchange.answered >= until_;
  if (options_.rate == 0 && !is_late) return ask(exchange.client, exchange.answered);
  send_backlog();
  if (is_late) finish_when_answered();
}

void Load::send_backlog() {
  while (!backlog_.empty() && waiting_ < options_.max_in_flight) {
    const std::uint64_t due = backlog_.front();
    backlog_.pop_front();
    ask(static_cast<std::uint32_t>(report_.history.size()), due);
  }
}

// All that are due by now, however late this is called: being late must not thin out the load.
void Load::arrive() {
  const std::uint64_t time = now();
  while (next_arrival_ <= static_cast<double>(time) && next_arrival_ < static_cast<double>(until_)) {
    if (waiting_ + backlog_.size() < kMostWaiting) {
      backlog_.push_back(static_cast<std::uint64_t>(next_arrival_));
      send_backlog();
    } else {
      ++report_.turned_away;
    }
    next_arrival_ += -std::log(1 - rng_.unit()) * 1e9 / options_.rate;
  }
  if (next_arrival_ >= static_cast<double>(until_)) return;
  arrival_.expires_at(begin_ + std::chrono::nanoseconds(static_cast<std::uint64_t>(next_arrival_)));
  arrival_.async_wait(guard_([this](boost::system::error_code error) {
    if (!error) arrive();
  }));
}

void Load::stop() {
  if (std::exchange(stopped_, true)) return;
  until_ = std::min(until_, now());
  report_.seconds = until_ > warm_until_ ? static_cast<double>(until_ - warm_until_) * 1e-9 : 0;
  arrival_.cancel();
  await_last_answers();
  finish_when_answered();
}

// Requests that were never sent are not unanswered, and those sent a moment ago get their own time to complete.
void Load::await_last_answers() {
  end_.expires_after(std::chrono::duration_cast<tcp::Duration>(options_.patience));
  end_.async_wait(guard_([this, sent = report_.history.size()](boost::system::error_code error) {
    if (error || !over_) return;
    report_.turned_away += std::exchange(backlog_, {}).size();
    if (report_.history.size() > sent) return await_last_answers();
    std::exchange(over_, nullptr)();
  }));
}

void Load::finish_when_answered() {
  report_.unanswered = waiting_;
  if (waiting_ > 0 || !stopped_ || !over_) return;
  end_.cancel();
  std::exchange(over_, nullptr)();
}

}  // namespace parley::store
