#include "studies/shared_randomness/quasi_covering.hpp"

#include <algorithm>
#include <utility>

#include "studies/shared_randomness/covering.hpp"

namespace parley::shared_randomness {
namespace {

constexpr std::uint32_t kNone = UINT32_MAX;

// The only map that can be: each step from the centre is the step through the same port from its image.
class Unrolling {
 public:
  Unrolling(const LabelledNetwork& larger, const LabelledNetwork& smaller)
      : larger_(larger),
        smaller_(smaller),
        images_(larger.network.size(), kNone),
        shown_(1 + *std::max_element(larger.labels.begin(), larger.labels.end()), kNone) {}

  bool place(std::uint32_t node, std::uint32_t image) {
    if (images_[node] != kNone) return images_[node] == image;
    if (larger_.network.ports[node].size() != smaller_.network.ports[image].size()) return false;
    std::uint32_t& shown = shown_[larger_.labels[node]];
    if (shown != kNone && shown != smaller_.labels[image]) return false;
    shown = smaller_.labels[image];
    images_[node] = image;
    reached_.push_back(node);
    return true;
  }

  // The distance from which a step leads elsewhere than it should. REQUIRES: the centre is placed.
  std::uint32_t radius() {
    std::size_t next = 0;
    for (std::uint32_t distance = 0; next < reached_.size(); ++distance)
      for (const std::size_t end = reached_.size(); next < end; ++next)
        if (!place_neighbours(reached_[next])) return distance;
    return kEverywhere;
  }

  Sources shown() const {
    const std::uint32_t fresh = 1 + *std::max_element(smaller_.labels.begin(), smaller_.labels.end());
    Sources by_node;
    for (const std::uint32_t source : larger_.labels)
      by_node.push_back(shown_[source] == kNone ? fresh : shown_[source]);
    return by_node;
  }

 private:
  bool place_neighbours(std::uint32_t node) {
    const auto& ports = larger_.network.ports[node];
    const auto& wanted = smaller_.network.ports[images_[node]];
    for (std::size_t p = 0; p < ports.size(); ++p)
      if (ports[p].port != wanted[p].port || !place(ports[p].node, wanted[p].node)) return false;
    return true;
  }

  const LabelledNetwork& larger_;
  const LabelledNetwork& smaller_;
  std::vector<std::uint32_t> images_;        // by node of the larger
  std::vector<std::uint32_t> shown_;         // by source of the larger
  std::vector<std::uint32_t> reached_ = {};  // nearest first
};

}  // namespace

std::optional<QuasiCovering> quasi_covering(const LabelledNetwork& larger, std::uint32_t centre,
                                            const LabelledNetwork& smaller, std::uint32_t image) {
  Unrolling unrolling(larger, smaller);
  if (!unrolling.place(centre, image)) return std::nullopt;
  const std::uint32_t radius = unrolling.radius();
  return QuasiCovering{radius, unrolling.shown()};
}

std::optional<Sources> imitation(const LabelledNetwork& larger, const LabelledNetwork& smaller) {
  if (larger.network.size() % smaller.network.size() != 0) return std::nullopt;
  for (std::uint32_t image = 0; image < smaller.network.size(); ++image)
    if (auto found = quasi_covering(larger, 0, smaller, image); found && found->radius == kEverywhere)
      return std::move(found->shown);
  return std::nullopt;
}

LabelledNetwork quotient(const LabelledNetwork& network, const std::vector<std::uint32_t>& classes) {
  LabelledNetwork result;
  result.network.ports.resize(*std::max_element(classes.begin(), classes.end()) + 1);
  result.labels.resize(result.network.size());
  for (std::uint32_t v = 0; v < network.network.size(); ++v) {
    auto& ports = result.network.ports[classes[v]];
    if (!ports.empty()) continue;
    for (const Endpoint& far : network.network.ports[v]) ports.push_back({classes[far.node], far.port});
    result.labels[classes[v]] = network.labels[v];
  }
  return result;
}

std::optional<std::size_t> find_symmetric(const Family& family) {
  for (std::size_t member = 0; member < family.size(); ++member)
    if (sheets(family[member].network, family[member].labels) > 1) return member;
  return std::nullopt;
}

std::optional<Imitation> find_imitation(const Family& family) {
  for (std::size_t imitated = 0; imitated < family.size(); ++imitated)
    for (std::size_t imitator = 0; imitator < family.size(); ++imitator) {
      if (family[imitator].network.size() <= family[imitated].network.size()) continue;
      if (auto shown = imitation(family[imitator], family[imitated]))
        return Imitation{imitated, imitator, std::move(*shown)};
    }
  return std::nullopt;
}

}  // namespace parley::shared_randomness
