// Partial-order reduction: where some delivery commutes with all that may happen before it, it is taken at once, and
// alone (a persistent set of one step; P. Godefroid, "Partial-Order Methods for the Verification of Concurrent
// Systems", 1996, chapter 4). What commutes is found out from what handlers do, not from who touches what: two
// deliveries to a process that counts messages commute although both change it.
//
// A delivery is taken to commute until something speaks against it, and the search records what it meets: inputs at
// local values, emissions at monitors. Whatever may happen after such a delivery, and could happen before it, must lead
// to the same values either way; this is checked on every answer that the search asks for, and carried on to the values
// where the delivery is late. A crash is such an input, so while one is possible only deliveries whose loss would not
// show are taken at once; one to a process that is down stays late until the process is up. A search that has used a
// delivery that was refuted is made again without it (finish_search).
//
// Why that is enough: let t be a state of the full search. By induction some explored state r is t with a list w of
// deliveries of messages in flight carried out, each of which was taken alone. A step b of t is possible in r as well:
// messages are only added, and a delivery that disables a timer is refused. If r was expanded in full, r's step b was
// recorded where it happened, so by the check b and w commute, and t's successor has the same relation to r's. If r was
// not, w grows by what was taken there; it cannot grow for ever, since what is taken alone forms no cycle. Monitors
// keep what they found broken or witnessed (checked too), so r shows what t shows; and where runs end nothing is in
// flight, so r is t.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "checker/explore/flat_map.hpp"

namespace parley::explore {

class Collapse;

class PartialOrder {
 public:
  explicit PartialOrder(Collapse& system);

  struct Delivery {
    std::uint32_t slot;
    std::uint32_t local;
    std::uint32_t input;
    bool faults;  // whether the process may still crash before
  };
  enum class Belief : std::uint8_t { kUnknown, kCommutes, kRefuted };

  // Safe from several threads as long as none learns.
  Belief belief(const Delivery& delivery) const;
  // Asks for what is not known yet. From kCommutes on the search relies on it.
  Belief rely_on(const Delivery& delivery);

  // What the system has learned. Nothing is checked before settle(), which leaves off when the search is interrupted.
  void reacted(std::uint32_t slot, std::uint32_t local, std::uint32_t input);
  void observed(std::uint32_t rest, std::uint32_t effect, std::uint32_t after);
  void settle();

  // Ends a search. False when it relied on what was refuted: what it found does not count, and it must be made again.
  // So it is when there was no time to check all that it relied on.
  bool finish_search();

  std::size_t bytes() const;

 private:
  // A delivery that some state takes alone, or that is late in a state that the search leaves out.
  struct Early {
    Delivery what;
    std::uint32_t to;
    std::uint32_t effect;
    bool alone = true;  // may be taken alone: it changes its process, or sends nothing
    bool refuted = false;
    bool used = false;
    std::vector<std::uint32_t> rests_on_this;  // those whose proof needs this one
  };
  struct Meeting {  // of an early delivery and an input that comes before it
    std::uint32_t early;
    std::uint32_t input;
  };
  struct Emission {
    std::uint32_t rest;
    std::uint32_t effect;
  };
  struct Fact {
    std::uint32_t slot;
    std::uint32_t local;
    std::uint32_t input;
  };

  bool is_interrupted();
  static std::size_t table_of(const Delivery& delivery) { return 2 * delivery.slot + (delivery.faults ? 1U : 0U); }
  std::uint32_t early_of(const Delivery& delivery);
  Early make_early(const Delivery& delivery);
  bool is_last_outcome(const Delivery& early, std::uint32_t reaction) const;
  bool keeps_own_steps(std::uint32_t slot, std::uint32_t before, std::uint32_t after) const;
  bool is_possible(const Delivery& early, std::uint32_t input) const;
  void meet_early(const Fact& fact);
  void check(const Meeting& meeting);
  bool commute(const Early& early, std::uint32_t input, std::uint32_t index);
  bool same_effects(std::uint32_t index, const std::uint32_t (&early_first)[2], const std::uint32_t (&late)[2]);
  void refute(std::uint32_t index);
  void refute_cycles();
  std::uint64_t node_of(std::uint32_t slot, std::uint32_t local);

  // The same for what observers see: an emission of an early delivery may come late. Faults that were spent make no
  // difference to them, so rests stand here for what they were without (Collapse::without_faults).
  void may_be_late(std::uint32_t effect, std::uint32_t because_of);
  void refuse_late();
  void meet_late(const Emission& emission);
  void check_order(const Emission& late, std::uint32_t effect);

  Collapse& system_;
  std::vector<Early> early_;
  std::vector<FlatMap> ids_;  // by table_of, of (local, input)
  std::vector<std::vector<std::vector<std::uint32_t>>>
      into_;  // by slot and local value: early deliveries that lead there
  std::vector<std::vector<std::vector<std::uint32_t>>> inputs_;  // by slot and local value: what happens there
  std::vector<Fact> facts_;                                      // not looked at yet
  std::vector<Meeting> meetings_;                                // to be checked

  std::vector<std::vector<std::uint32_t>> reasons_;   // by effect: early deliveries because of which it may be late
  std::vector<std::uint8_t> clashes_;                 // by effect: whether its being late shows
  std::vector<std::vector<std::uint32_t>> emitted_;   // by rest: effects observed there
  std::vector<std::vector<Emission>> rest_into_;      // by rest: what leads there
  std::vector<std::vector<std::uint32_t>> rests_of_;  // by effect: where it was observed
  std::vector<Emission> emissions_;                   // not looked at yet
  FlatMap known_emissions_;

  bool none_late_ = false;  // no delivery that emits is taken alone
  bool refuted_used_ = false;
  bool given_up_ = false;  // a monitor forgets what it found
  std::size_t searches_ = 0;
  std::uint32_t checks_ = 0;
  bool interrupted_ = false;
};

}  // namespace parley::explore
