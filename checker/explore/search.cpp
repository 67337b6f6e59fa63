#include "checker/explore/search.hpp"

#include <algorithm>
#include <new>

#include "checker/explore/findings.hpp"

namespace parley::explore {

Judge::Judge(const System& system, PropertySet stop_at) : system_(&system) {
  const std::span<const PropertyInfo> properties = system.properties();
  for (std::size_t index = 0; index < properties.size(); ++index) {
    open_.insert(index);
    if (properties[index].kind != PropertyKind::kSometimes && stop_at.contains(index)) last_.insert(index);
  }
}

std::optional<Outcome> Watch::over(const Progress& so_far) {
  if (limits_->stop != nullptr && limits_->stop->load(std::memory_order_relaxed)) return Outcome::kStopped;
  if (rival_ && rival_(so_far)) return Outcome::kViolation;
  if (limits_->max_states != 0 && so_far.states >= limits_->max_states) return Outcome::kMaxStates;
  if (limits_->max_bytes != 0 && so_far.bytes > limits_->max_bytes) return Outcome::kMemory;
  const auto now = std::chrono::steady_clock::now();
  if (limits_->deadline && now >= *limits_->deadline) return Outcome::kDeadline;
  if (limits_->progress && now - last_ >= std::chrono::milliseconds(250)) {
    last_ = now;
    Progress report = so_far;
    report.seconds = seconds();
    limits_->progress(report);
  }
  return std::nullopt;
}

bool Watch::is_due() {
  constexpr std::uint32_t kLongest = 1024;
  constexpr auto kOften = std::chrono::milliseconds(5);
  if (++passed_ < stride_) return false;
  const auto now = std::chrono::steady_clock::now();
  stride_ = now - paced_ < kOften ? std::min(stride_ * 2, kLongest) : std::max(stride_ / 4, 1U);
  paced_ = now;
  passed_ = 0;
  return true;
}

SearchResult search(System& system, Engine engine, const Limits& limits, unsigned threads, PropertySet stop_at,
                    const Walks& walks) {
  if (engine == Engine::kRandom) return random_walks(system, limits, walks, stop_at);
  return search_beside({}, system, engine, limits, threads, stop_at);
}

SearchResult search_beside(const Rival& rival, System& system, Engine engine, const Limits& limits, unsigned threads,
                           PropertySet stop_at) {
  if (engine == Engine::kDepthFirst) return depth_first(system, limits, stop_at, rival);
  if (limits.peers != nullptr) return shared_search(system, limits, stop_at, rival);
  return breadth_first(system, limits, threads, stop_at, rival);
}

}  // namespace parley::explore
