// The suspected stalls of a campaign (checker/campaign/search/suspects.hpp), and when each is settled.
//
// Each is saved at once as an undecided run, so its property is unknown until it has been settled. Those that look
// alike wait together, and one that is confirmed stands for all of them, also for later ones.
#pragma once

#include <list>

#include "verbs/driver/groups.hpp"

namespace parley::driver {

struct Suspect {
  // Whether a shorter run with that look may stand for it.
  using IsAlike = std::function<bool(const Cause&)>;

  Example example;            // its cause is how it looks
  bool names_places = false;  // at which threads are blocked, and not only kinds of message
  std::uint32_t patience = 0;
  std::uint32_t processes = 0;
  // The batch has an example if the run violates anything, and an ending if `is_over` has left it open.
  std::function<Batch(const IsAlike&, const std::function<bool()>& is_over)> settle = {};
};

class Suspects {
 public:
  Suspects(Groups& groups, const Journal& journal) : groups_(groups), journal_(journal) {}

  // For the next search, in units of a healthy phase. With 0 it plays every wait to its end.
  std::uint32_t patience() const;
  void add(Suspect suspect);
  void note_search(double effort) { searched_ += effort; }
  // Whether searching has had its share of the effort.
  bool is_due() const;
  // Whether a verdict depends on one, or else whether one has a blocked place or a repeated kind of message that no
  // confirmed one has.
  bool is_any_needed() const;
  bool is_any_promising() const;
  // Of the most useful one. REQUIRES: one is due, needed or promising.
  Batch settle(const std::function<bool()>& is_over);
  // Forgets those whose property has a new finding.
  void drop_needless();

  std::uint64_t repeats() const { return repeats_; }

 private:
  using Alike = std::list<Suspect>;

  bool is_needed(const Alike& alike) const;
  bool is_promising(const Alike& alike) const;
  std::set<std::string> new_needs(const Cause& look) const;

  Groups& groups_;
  const Journal& journal_;
  std::list<Alike> waiting_;
  std::set<std::string> confirmed_;        // looks, as lines
  std::set<std::string> confirmed_needs_;  // of those
  std::uint32_t patience_ = 1;
  double searched_ = 0;  // these two are effort
  double settled_ = 0;
  std::uint64_t repeats_ = 0;  // that were taken for a confirmed one
};

}  // namespace parley::driver
