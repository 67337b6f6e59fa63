// Decides where the search continues. A cell is an abstract state of one projection, or a branch of a handler. It holds
// the shortest known way there, and the least visited cells are continued most. features.hpp reads numbers from the
// states, projection.hpp abstracts them, and waypoint.hpp restores a cell's world.
//
// The archive changes only between generations of runs, so a campaign does not depend on its number of threads.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "checker/campaign/archive/projection.hpp"
#include "checker/campaign/archive/waypoint.hpp"

namespace parley::faults::campaign {

// Valid until the archive learns.
struct CellId {
  std::uint32_t shelf = 0;
  std::uint32_t index = 0;
};

struct Visit {
  std::uint32_t shelf = 0;
  std::uint32_t moves = 0;  // of the excursion until then
  std::uint32_t cost = 0;   // of the whole way
  std::uint64_t key = 0;
};

// Some moves from a cell, or from the start.
struct Excursion {
  std::optional<CellId> from;
  std::uint32_t instance = 0;
  std::uint64_t seed = 0;
  std::vector<Visit> visits = {};
  bool watches_probe = false;
};

class Archive {
 public:
  // A shelf holds the cells of one projection. This one has the branches, and projection k has shelf k + 1.
  static constexpr std::uint32_t kBranches = 0;

  Archive(std::uint64_t seed, std::vector<Feature> features, const Odds& odds = kDefaultOdds);

  std::span<const Projection> projections() const { return projections_; }
  std::optional<CellId> choose(Rng& rng) const;
  const Waypoint& way_to(CellId id) const { return *shelves_[id.shelf].cells[id.index].way; }
  // Whether it would change anything.
  bool wants(const Visit& visit) const;

  void learn(std::span<const Excursion> excursions);
  void learn(std::span<const Trend> trends);
  // Replaces projections that are full or old, which bounds memory and frees the search from a poor draw.
  void renew(std::uint64_t runs, FunctionRef<std::uint32_t(Rng&)> draw_servers);
  std::uint64_t cells_found() const { return cells_found_; }

 private:
  struct Cell {
    std::shared_ptr<const Waypoint> way;
    std::uint32_t cost = 0;
    std::uint32_t visits = 0;
  };
  struct Shelf {
    boost::unordered_flat_map<std::uint64_t, std::uint32_t> index;
    std::vector<Cell> cells;
    std::uint64_t expires = 0;  // at this run
  };

  Odds odds_;
  Rng rng_;
  std::vector<Feature> features_;
  std::vector<Trend> trends_;
  std::vector<Projection> projections_;
  std::vector<Shelf> shelves_;
  std::uint64_t cells_found_ = 0;
};

}  // namespace parley::faults::campaign
