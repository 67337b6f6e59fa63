#include "checker/campaign/archive/archive.hpp"

#include <cmath>

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"

namespace parley::faults::campaign {

Archive::Archive(std::uint64_t seed, std::vector<Feature> features, const Odds& odds)
    : odds_(odds), rng_(seed), features_(std::move(features)), trends_(features_.size()), shelves_(1) {}

// A rare cell among few is a surprise; among thousands it is not. Short ways leave the most room for faults.
std::optional<CellId> Archive::choose(Rng& rng) const {
  if (projections_.empty()) return std::nullopt;
  const bool by_branch = !shelves_[kBranches].cells.empty() && rng.chance(odds_.archive.by_branch);
  std::optional<CellId> best;
  double least = INFINITY;
  for (std::uint32_t round = 0; round < odds_.archive.shelves; ++round) {
    const std::uint32_t shelf = by_branch ? kBranches : 1 + below32(rng, projections_.size());
    const std::vector<Cell>& cells = shelves_[shelf].cells;
    const double size = odds_.archive.cost_offset + static_cast<double>(cells.size());
    for (std::uint32_t drawn = 0; drawn < odds_.archive.tournament && !cells.empty(); ++drawn) {
      const std::uint32_t index = below32(rng, cells.size());
      const double wear =
          size * (odds_.archive.visit_offset + cells[index].visits) * (odds_.archive.cost_offset + cells[index].cost);
      if (wear < least) std::tie(best, least) = std::pair(CellId{shelf, index}, wear);
    }
  }
  return best;
}

bool Archive::wants(const Visit& visit) const {
  const Shelf& shelf = shelves_[visit.shelf];
  const auto known = shelf.index.find(visit.key);
  if (known == shelf.index.end()) return true;
  const Cell& cell = shelf.cells[known->second];
  return cell.visits < odds_.archive.common || visit.cost <= cell.cost;
}

void Archive::learn(std::span<const Excursion> excursions) {
  // Taken first, because a cell may get a shorter way below.
  std::vector<std::shared_ptr<const Waypoint>> parents;
  for (const Excursion& excursion : excursions) {
    Cell* from = excursion.from ? &shelves_[excursion.from->shelf].cells[excursion.from->index] : nullptr;
    parents.push_back(from != nullptr ? from->way : nullptr);
    if (from != nullptr) ++from->visits;
  }
  for (std::size_t index = 0; index < excursions.size(); ++index) {
    const Excursion& excursion = excursions[index];
    std::shared_ptr<const Waypoint> way;
    for (const Visit& visit : excursion.visits) {
      Shelf& shelf = shelves_[visit.shelf];
      const auto [place, is_new] = shelf.index.try_emplace(visit.key, static_cast<std::uint32_t>(shelf.cells.size()));
      Cell& cell = is_new ? shelf.cells.emplace_back() : shelf.cells[place->second];
      cells_found_ += is_new ? 1U : 0U;
      ++cell.visits;
      if (!is_new && visit.cost > cell.cost) continue;
      if (way == nullptr || way->leg.moves != visit.moves)
        way = std::make_shared<Waypoint>(
            Waypoint{parents[index], {excursion.seed, visit.moves, excursion.watches_probe}, excursion.instance});
      cell.way = way;
      cell.cost = visit.cost;
    }
  }
}

void Archive::learn(std::span<const Trend> trends) {
  for (std::size_t index = 0; index < trends.size(); ++index) {
    trends_[index].rises += trends[index].rises;
    trends_[index].falls += trends[index].falls;
  }
}

void Archive::renew(std::uint64_t runs, FunctionRef<std::uint32_t(Rng&)> draw_servers) {
  shelves_.resize(1 + odds_.archive.projections);
  for (std::size_t index = 0; index < odds_.archive.projections; ++index) {
    Shelf& shelf = shelves_[1 + index];
    if (runs < shelf.expires && shelf.cells.size() < odds_.archive.most_cells) continue;
    shelf = {};
    shelf.expires = runs + rng_.below(std::uint64_t{2} * odds_.archive.lifetime + runs / 4);
    Projection drawn(rng_, features_, trends_, draw_servers(rng_), odds_);
    if (index < projections_.size()) {
      projections_[index] = std::move(drawn);
    } else {
      projections_.push_back(std::move(drawn));
    }
  }
}

}  // namespace parley::faults::campaign
