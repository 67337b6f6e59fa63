// The numbers by which the engine knows the things of a symbolic build, and what has been learned about its code.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>

#include "checker/derive/cpp/runtime.hpp"
#include "checker/derive/handlers.hpp"

namespace parley::derive::cpp {

// terms + constant + growth. The last is what the step has added to the counters, which the code's thresholds lack.
struct Linear {
  Sum terms = {};
  std::int64_t constant = 0;
  std::int64_t growth = 0;
  friend auto operator<=>(const Linear&, const Linear&) = default;
};

Linear plus(Linear one, const Linear& other, std::int64_t factor = 1);

// The handles of the ids that have no name: its own, the sender's, and that which Runtime::pick_member gives.
// Those of Linears follow.
enum Handle : std::uint8_t { kConstant, kOwnId, kSendersId, kMembersId, kFirstLinear };

// The entries of a set's cell. Those of tables follow.
inline constexpr Item kIn = 1;
inline constexpr Item kOut = 2;
// The monitor's record of a correct process has kIn here.
inline constexpr Item kCorrectCell = 1;

// Values with a key that is equal only if no code can tell them apart.
class Numbering {
 public:
  std::optional<Item> find(const std::string& key) const;
  Item number_of(const std::string& key, const reflect::Value& value);
  const reflect::Value& operator[](Item item) const { return values_.at(item); }
  std::size_t size() const { return values_.size(); }

 private:
  std::map<std::string, Item> numbers_;
  std::deque<reflect::Value> values_;
};

// In the order of its parts.
std::vector<std::int64_t> integers_in(reflect::ConstRef value);

// Two integers that the code treats alike. Votes may be split among more integers than a proof lists, so the last of
// the two stands for all further ones, and no progress follows from its count. None is needed: a run in which it is
// emitted first is only a renaming of one in which its twin is, and no property is tested on it.
struct Twins {
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::map<std::string, bool> is_led_by_last;  // by the text of each output that holds one of the two
};

// The integers with which messages begin.
struct Coverage {
  std::vector<std::int64_t> integers;  // in the order in which their messages are numbered
  std::vector<Twins> twins = {};
  bool may_need_more = false;
  std::set<std::int64_t> lasts = {};  // of the gaps that have further integers, whether or not they have a twin
  bool has_untried_entries = false;   // the code has lookups, and not all integers were tried
};

class Words {
 public:
  Words();

  Operand operand_of(const Linear& linear);
  const Linear& linear_of(std::uint32_t handle) const { return linears_.at(handle - kFirstLinear); }
  bool has_counters(const Linear& linear) const;
  Variable counter_of(const std::vector<CellTest>& tests);
  // A further parameter, which the engine takes for a natural number. REQUIRES: it is one, and divisor > 0.
  Variable quotient_of(const Linear& dividend, std::int64_t divisor);
  Item cell_of(const std::string& name);
  bool has_last(const std::vector<std::int64_t>& some) const;
  // Those that its votes are for, by the key or the entry under which they are kept.
  std::vector<std::int64_t> integers_of(Variable counter) const;

  // Paths that were found without a lesson are wrong, so each makes the vocabulary stale.
  void learn_name(Who name);
  void learn_integer(std::int64_t integer);
  void learn_entry(Item cell, Item entry);
  // Whether no step has written to the cell so far. If one does later, that is a lesson.
  bool is_unwritten(Item cell) { return !is_written_.try_emplace(cell, false).first->second; }

  Vocabulary vocabulary;
  std::set<Who> names;
  std::set<std::int64_t> integers;
  std::vector<Twins> twins;
  std::set<std::int64_t> lasts;                    // see Coverage
  std::map<Item, std::vector<std::int64_t>> keys;  // the integers under which a cell lies in maps and lists
  std::map<Item, std::set<Item>> entries;          // that each cell has been given
  Numbering table_entries;
  Numbering messages;
  Numbering outputs;
  Numbering timers;

 private:
  std::deque<Linear> linears_;
  std::map<Linear, std::uint32_t> handles_;
  std::map<std::vector<CellTest>, Variable> counters_;
  std::map<std::pair<Linear, std::int64_t>, Variable> quotients_;
  std::map<std::string, Item> cells_;
  std::map<Item, bool> is_written_;
};

}  // namespace parley::derive::cpp
