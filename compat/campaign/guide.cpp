#include "compat/campaign/guide.hpp"

#include <algorithm>
#include <utility>

#include "checker/campaign/moves/draw.hpp"

namespace parley::faults {

namespace {

constexpr std::size_t kMostParents = 512;
constexpr std::size_t kMostKnown = std::size_t{1} << 22;
constexpr std::size_t kMostSegments = 8;
constexpr std::uint64_t kSalt = 0x6775696465;  // apart from the streams of the runs themselves

Lineage child_of(const Lineage& parent, Segment own) {
  Lineage lineage;
  for (const Segment& segment : parent)
    if (segment.from_step < own.from_step && lineage.size() + 1 < kMostSegments) lineage.push_back(segment);
  lineage.push_back(own);
  return lineage;
}

}  // namespace

Lineage Guide::choose(std::uint64_t seed, std::uint64_t run) const {
  Rng rng = Rng::stream(seed ^ kSalt, run);
  if (!weighted_.empty() && rng.below(3) != 0) return return_to_landmark(rng, run);
  if (parents_.empty() && rare_.empty()) return {{run, 0}};
  if (rng.below(fruitful_ || !rare_.empty() ? 2 : 8) != 0) return {{run, 0}};
  const bool by_feature = !rare_.empty() && (parents_.empty() || rng.below(4) != 0);
  const std::uint64_t first = rng.below(by_feature ? rare_.size() : parents_.size());
  const Parent& parent =
      by_feature ? latest_[rare_[rng.below(first + 1)]] : draw_parent(first, rng.below(parents_.size()));
  return child_of(parent.lineage, {run, static_cast<std::uint32_t>(1 + rng.below(parent.steps + 1ULL))});
}

// Mostly at the very step, while the messages that would end the contrast are still in flight.
Lineage Guide::return_to_landmark(Rng& rng, std::uint64_t run) const {
  constexpr std::uint32_t kNear = 16;  // steps
  const auto drawn = std::ranges::lower_bound(weighted_, std::pair(rng.unit() * weighted_.back().first, 0U));
  const Landmark& landmark = landmarks_[drawn->second];
  const std::uint32_t near = std::max(landmark.step + below32(rng, 2 * kNear), kNear + 1) - kNear;
  return child_of(landmark.lineage, {run, rng.below(4) == 0 ? near : landmark.step});
}

bool Guide::is_rare(Sighting sighting) const {
  return landmarks_.empty() || landmarks_[sighting.contrast].runs < common_from_;
}

// Rare and early landmarks weigh most. Late contrasts are many and mostly accidental, and a child must repeat the way.
void Guide::learn_sightings(const std::vector<Novelty>& found, std::uint64_t runs) {
  for (const Novelty& novelty : found)
    for (const Sighting& sighting : novelty.sightings) {
      landmarks_.resize(kContrasts);
      Landmark& landmark = landmarks_[sighting.contrast];
      const bool is_own = sighting.step > novelty.lineage.back().from_step;
      if (landmark.runs++ > 0 && (!is_own || sighting.step > landmark.step)) continue;
      landmark.step = sighting.step;
      landmark.lineage = novelty.lineage;
    }
  common_from_ = 32 + runs / 16;
  weighted_.clear();
  double sum = 0;
  for (std::uint32_t contrast = 0; contrast < landmarks_.size(); ++contrast)
    if (const Landmark& landmark = landmarks_[contrast]; landmark.runs > 0 && landmark.runs < common_from_) {
      const double distance = 50.0 + landmark.step;
      weighted_.emplace_back(sum += 1 / (static_cast<double>(landmark.runs) * distance * distance), contrast);
    }
}

// A tournament of two: the more a run found, the more often it wins.
const Guide::Parent& Guide::draw_parent(std::uint64_t first, std::uint64_t second) const {
  const Parent& one = parents_[static_cast<std::size_t>(first)];
  const Parent& other = parents_[static_cast<std::size_t>(second)];
  return one.weight >= other.weight ? one : other;
}

std::vector<bool> Guide::counted() const {
  std::vector<bool> counters(seen_.size() / kBuckets + 1);
  for (std::size_t feature = 0; feature < seen_.size(); ++feature)
    if (seen_[feature] > 0) counters[feature / kBuckets] = true;
  return counters;
}

// Children raise the count of their parent's feature, so the effort moves on once that is no longer rare.
void Guide::learn_features(const std::vector<Novelty>& found, std::uint64_t runs) {
  for (const Novelty& novelty : found)
    for (const std::uint32_t feature : novelty.features) {
      seen_.resize(std::max<std::size_t>(seen_.size(), feature + 1));
      latest_.resize(seen_.size());
      ++seen_[feature];
      latest_[feature].lineage = novelty.lineage;
      latest_[feature].steps = novelty.steps;
    }
  rare_.clear();
  for (std::uint32_t feature = 0; feature < seen_.size(); ++feature)
    if (seen_[feature] > 0 && is_rare(feature)) rare_.push_back(feature);
  std::ranges::stable_sort(rare_, {}, [&](std::uint32_t feature) { return seen_[feature]; });
  rare_below_ = 8 + runs / 256;
}

void Guide::learn(const std::vector<Novelty>& found, std::uint64_t runs) {
  learn_features(found, runs);
  learn_sightings(found, runs);
  fruitful_ = false;
  for (const Novelty& novelty : found) {
    std::size_t fresh = 0;
    for (const std::uint64_t state : novelty.states)
      if (known_.size() < kMostKnown && known_.insert(state)) ++fresh;
    if (fresh == 0) continue;
    fruitful_ = true;
    Parent parent{novelty.lineage, novelty.steps, fresh};
    if (parents_.size() < kMostParents) {
      parents_.push_back(std::move(parent));
    } else {
      parents_[oldest_++ % kMostParents] = std::move(parent);
    }
  }
}

}  // namespace parley::faults
