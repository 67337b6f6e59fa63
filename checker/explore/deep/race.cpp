#include "checker/explore/deep/race.hpp"

#include <algorithm>
#include <bit>
#include <new>
#include <utility>

#include "checker/explore/deep/shorten.hpp"
#include "support/error.hpp"

namespace parley::explore {
namespace {

constexpr std::uint64_t kSearchWorkPerWalkWork = 16;
constexpr std::uint64_t kWorkPerTransition = 50;
constexpr std::uint64_t kWorkPerRefusal = 100'000'000;
constexpr std::size_t kMaxWalkBytes = std::size_t{16} << 20;

// How many work on the exhaustive search, and wait while one walks.
std::uint64_t workers_of(const ExploreOptions& options) {
  if (options.limits.peers != nullptr) return options.limits.peers->size();
  return options.engine == Engine::kDepthFirst ? 1 : std::max(options.threads, 1U);
}

}  // namespace

Race::Race(std::function<Machine&()> renew, const Machine& searched, const ExploreOptions& options)
    : renew_(std::move(renew)), searched_(searched), options_(options) {}

// Transitions from before a checkpoint do not count, and a search that is repeated counts from 0 again.
std::uint64_t Race::budget(const Progress& so_far) {
  const std::uint64_t last = std::exchange(last_transitions_, so_far.transitions).value_or(so_far.transitions);
  transitions_ += so_far.transitions - std::min(last, so_far.transitions);
  const std::uint64_t parallel = transitions_ * kWorkPerTransition * (options_.symmetry ? 2 : 1);
  if (parallel + searched_.work() < options_.race.head_start) return 0;
  return (parallel / workers_of(options_) + searched_.work()) / kSearchWorkPerWalkWork;
}

bool Race::keep_up(const Progress& so_far) {
  const std::uint64_t allowed = budget(so_far);
  try {
    while (!found_ && !out_of_memory_ && spent_ < allowed && report_.walks < options_.race.max_walks &&
           !options_.limits.interrupted())
      walk();
  } catch (const std::bad_alloc&) {
    out_of_memory_ = true;
    walker_.reset();
    runner_.reset();
  }
  return found_.has_value();
}

void Race::walk() {
  if (!runner_ || runner_->bytes() > kMaxWalkBytes) {
    walker_.reset();
    runner_.reset();
    walker_.emplace(runner_.emplace(renew_(), options_));
  }
  const std::uint64_t work = runner_->work();
  const std::uint64_t steps = walker_->steps();
  try {
    const Run& run = walker_->walk(Rng::stream(options_.walks.seed, report_.walks++));
    if (!run.violated.empty()) found_ = run;
  } catch (const NotApplicable&) {
    // An alphabet or a choice is too large in a state that the exhaustive search may never reach.
    spent_ += kWorkPerRefusal;
  }
  spent_ += runner_->work() - work + 1;
  report_.steps += walker_->steps() - steps;
}

std::optional<Run> Race::counterexample() {
  if (!found_) return std::nullopt;
  report_.found_steps = found_->moves.size();
  return shorten(*runner_, *found_, static_cast<std::size_t>(std::countr_zero(found_->violated.bits)));
}

}  // namespace parley::explore
