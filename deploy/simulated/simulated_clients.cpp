#include "deploy/simulated/simulated_clients.hpp"

#include <algorithm>
#include <cmath>

#include "experiment/readers/load_mix.hpp"
#include "modules/parameters_in_effect.hpp"
#include "protocols/consensus/register_settings.hpp"
#include "protocols/consensus/session_fence.hpp"

namespace parley::deploy::hosts {
namespace {

constexpr double kStallTicks = 60'000;
constexpr double kBacklogPatience = 10e9;  // that of net/store/load/load.hpp
constexpr std::size_t kLeastRounds = 8;    // requests of one session, one after the other

}  // namespace

SimulatedClients::SimulatedClients(const Experiment& store, std::uint32_t sessions, const LoadPlan& plan,
                                   std::uint64_t seed)
    : plan_(plan),
      servers_(store.n),
      patience_(kStallTicks * 1e6 * static_cast<double>(store.deploy.tick_ms)),
      admission_(modules::retry_seconds(store)),
      workload_(experiment::read_mix(plan.load), seed),
      arrivals_(Rng::stream(seed, plan.repeats_real_run ? 1 : 3)),
      sessions_(sessions) {}

SimulatedClients::Ask SimulatedClients::send(ProcessId client, double now, const store::Request& request) {
  Session& session = sessions_[client.value - servers_];
  session.since = now;
  session.key = request.text.name;
  if (in_flight_++ == 0) last_progress_ = now;
  return {client, consensus::choices_of(request.call, request.text)};
}

void SimulatedClients::answer(ProcessId client, double time, const store::Answer& result) {
  Session& session = sessions_[client.value - servers_];
  const double service = time - std::exchange(session.since, time);
  --in_flight_;
  last_progress_ = time;
  if (!std::exchange(session.is_open, true)) {
    ++open_;
    return;
  }
  admission_.on_answer((time - service) / 1e9, time / 1e9, in_flight_ + 1);
  workload_.learn(session.key, result.text);
  if (phase_ == Phase::kAlone) {
    phase_ = Phase::kLoading;
    quickest_ = service;
    begin_ = next_due_ = time;
    const double stated = 1e9 * (plan_.load.warm_up + plan_.load.seconds);
    horizon_ = time + (plan_.has_fixed_length ? stated : std::max(stated, kLeastRounds * service));
    return;
  }
  quickest_ = std::min(quickest_, service);
  requests_[session.request].answered = time;
  while (oldest_ < requests_.size() && requests_[oldest_].answered) ++oldest_;
}

std::optional<SimulatedClients::Ask> SimulatedClients::next(double now) {
  for (const ProcessId client : rested_) finishing_.emplace(sessions_[client.value - servers_].since, client);
  rested_.clear();
  while (!finishing_.empty() && finishing_.begin()->first <= now) {
    const ProcessId client = finishing_.extract(finishing_.begin()).value().second;
    if (idle_.empty()) all_busy_until_ = sessions_[client.value - servers_].since;
    (sessions_[client.value - servers_].is_open ? idle_ : unopened_).insert(client);
  }
  constexpr std::size_t kOpeningAtOnce = 128;  // all at once would overload a store that the load itself does not
  if (!unopened_.empty() && in_flight_ < std::max(kOpeningAtOnce, sessions_.size() / 16)) {
    const ProcessId client = unopened_.extract(unopened_.begin()).value();
    return send(client, now, {store::Call::kPut, consensus::make_fence(client.value)});
  }
  if (idle_.empty()) return std::nullopt;
  const ProcessId client = *idle_.begin();
  if (phase_ == Phase::kOpening && open_ == sessions_.size()) {
    phase_ = Phase::kAlone;
  } else {
    const double due = is_open_loop() ? next_due_ : now;
    if (phase_ != Phase::kLoading || next_due_ > now || (plan_.has_fixed_length && due >= horizon_))
      return std::nullopt;
    if (is_open_loop() && !admission_.admit(now / 1e9, in_flight_)) return std::nullopt;
    sessions_[client.value - servers_].request = requests_.size();
    requests_.push_back({due, now, is_open_loop() && due < all_busy_until_});
    if (is_open_loop()) next_due_ -= std::log(1 - arrivals_.unit()) * gap();
  }
  idle_.erase(client);
  return send(client, now, workload_.next());
}

// Large clusters are first measured after fewer answers.
bool SimulatedClients::has_run_enough(double now, std::uint64_t steps) const {
  constexpr std::size_t kAnswers = 2000;
  constexpr std::size_t kFewAnswers = 32;
  constexpr std::uint64_t kManySteps = 200'000;
  if (plan_.has_fixed_length) return now >= horizon_ + (is_open_loop() && next_due_ < horizon_ ? kBacklogPatience : 0);
  const std::size_t answers = requests_.size() - in_flight_;
  return (now >= horizon_ || steps >= plan_.load.max_steps) &&
         answers >= (steps < std::min(kManySteps, plan_.load.max_steps) ? kAnswers : kFewAnswers) &&
         answers >= kLeastRounds * (is_open_loop() ? 1 : sessions_.size());
}

SimulatedClients::Window SimulatedClients::window_until(double now) const {
  const bool is_fixed = plan_.has_fixed_length;
  const double warm_up = 1e9 * plan_.load.warm_up;
  const double from = begin_ + (is_fixed ? warm_up : std::clamp(warm_up, (now - begin_) / 4, (now - begin_) / 2));
  const auto first = std::ranges::lower_bound(requests_, from, {}, is_fixed ? &Request::due : &Request::sent);
  return {from, is_fixed ? horizon_ : now, static_cast<std::size_t>(first - requests_.begin()), requests_.size()};
}

// The load goes on while a window's last answers are awaited, so that those requests meet the same queues.
double SimulatedClients::review(double now, std::uint64_t steps) {
  if (is_done_) return now + patience_;
  const bool is_spent = steps >= plan_.load.max_steps;
  const bool has_stalled = (in_flight_ > 0 || !has_begun()) && now >= last_progress_ + patience_;
  if (has_begun() && !window_ && (has_stalled || has_run_enough(now, steps))) window_ = window_until(now);
  if (window_ && (plan_.has_fixed_length || (is_spent && now - window_->to > window_->to - begin_)))
    phase_ = Phase::kDraining;
  if (window_ && (has_stalled || oldest_ >= window_->end)) {
    const bool was_steady = figures_.is_steady;
    measure(*window_, now);
    // A run that has met no long queue yet looks precise. So a longer one must confirm all but the clearest results.
    const bool is_repeated = was_steady && steps >= plan_.load.max_steps / 10;
    const bool is_confirmed = figures_.is_steady && (is_repeated || figures_.uncertainty <= plan_.tolerance / 5);
    is_done_ = plan_.has_fixed_length || is_spent || is_confirmed || figures_.is_overloaded;
    horizon_ = 2 * window_->to - begin_;
    window_.reset();
  }
  is_done_ = is_done_ || has_stalled;
  double wake = now + patience_;
  for (const double time :
       {last_progress_ + patience_, horizon_, next_due_, finishing_.empty() ? 0 : finishing_.begin()->first})
    if (time > now) wake = std::min(wake, time);
  return wake;
}

// Answers come in bursts, so a window that may end anywhere counts from one burst to another.
double SimulatedClients::throughput_in(const Window& window) const {
  std::vector<double> times;
  for (const Request& request : requests_)
    if (request.answered && *request.answered >= window.from && *request.answered <= window.to)
      times.push_back(*request.answered);
  if (times.empty()) return 0;
  const auto [first, last] = std::ranges::minmax(times);
  if (plan_.has_fixed_length || first >= last)
    return 1e9 * static_cast<double>(times.size()) / std::max(1.0, window.to - window.from);
  return 1e9 * static_cast<double>(std::ssize(times) - std::ranges::count(times, first)) / (last - first);
}

void SimulatedClients::measure(const Window& window, double now) {
  constexpr double kTailsPerWindow = 3;  // a shorter window has not seen the slow requests take up their sessions
  LoadFigures& found = figures_ = {.quickest_ms = quickest_ / 1e6, .from = window.from / 1e9, .to = window.to / 1e9};
  std::vector<double> latencies;
  std::vector<double> in_store;
  double last_earlier = 0;  // answer to a request from before the window
  for (std::size_t at = 0; at < window.end; ++at) {
    const Request& request = requests_[at];
    if (!request.answered) ++found.unanswered;
    if (at < window.first) last_earlier = std::max(last_earlier, request.answered.value_or(now));
    if (at >= window.first && request.has_waited) ++found.without_session;
    if (at < window.first && request.answered) continue;
    latencies.push_back((request.answered.value_or(now) - request.due) / 1e6);
    in_store.push_back((request.answered.value_or(now) - request.sent) / 1e6);
  }
  if (latencies.empty()) return;
  found.requests = latencies.size();
  found.latency_ms = summarise_latencies(latencies);
  found.in_store_p99_ms = summarise_latencies(in_store).p99;
  constexpr std::size_t kLeastForTail = 300;  // fewer miss the slowest 1% in more than one run of 20
  found.uncertainty = latencies.size() < kLeastForTail ? 1 : relative_uncertainty(latencies);
  const auto sessions = static_cast<double>(sessions_.size());
  // Little's law gives a closed loop's throughput, whichever part of a burst falls into the window. It fails if
  // sessions spent the window on earlier requests that were slower than any of its own.
  const bool is_cyclic = !is_open_loop() && !plan_.has_fixed_length && found.unanswered == 0 &&
                         last_earlier - window.from <= 2e6 * std::ranges::max(latencies);
  found.per_second = is_cyclic ? 1000 * sessions / found.latency_ms.mean : throughput_in(window);
  const bool has_backlog = is_open_loop() && requests_[window.end - 1].sent > requests_[window.end - 1].due + gap();
  if (is_open_loop()) {
    const double unsent = std::ceil(std::max(0.0, window.to - next_due_) / gap());
    const bool is_left_behind = unsent > (plan_.has_fixed_length ? 0 : static_cast<double>(found.requests));
    const bool serves_too_few = !plan_.has_fixed_length && has_backlog && found.per_second < 0.75 * plan_.load.rate;
    found.is_overloaded = is_left_behind || serves_too_few || shows_growing_queue(latencies, gap() / 1e6);
    if (found.is_overloaded) found.turned_away = static_cast<std::uint64_t>(unsent);
  }
  found.is_steady = !plan_.has_fixed_length && phase_ == Phase::kLoading && !found.is_overloaded &&
                    found.unanswered == 0 && found.uncertainty <= plan_.tolerance &&
                    window.to - window.from >= kTailsPerWindow * 1e6 * found.latency_ms.p99;
  found.has_spare_capacity = (!is_open_loop() || has_backlog) && 1e9 * sessions < 2 * quickest_ * found.per_second;
}

}  // namespace parley::deploy::hosts
