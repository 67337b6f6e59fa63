// What a language supplies for a proof: every path through a handler, run on symbolic values.
//
// A process's state is split in two. Its *tallies* hold a *record* of each process: one value, or none, in each *cell*.
// Code may read and write single records, and *count* the records that match a pattern. All other fields are the
// *control*, of which the engine sees only a number. A few processes have *names*, because the code mentions their ids.
// All others are anonymous, and the code must be unable to tell them apart.
//
// The contract: each step of the real code is one of the paths. Where the language cannot follow, it ends the path
// with kNotFollowed.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "checker/derive/constraints.hpp"

namespace parley::derive {

using Item = std::uint32_t;  // a position in a list of the Vocabulary, or the number of a cell, value or control
using Who = std::int32_t;    // the id of a named process, or one of these:
inline constexpr Who kAnonymous = -1;
inline constexpr Who kSelf = -2;
inline constexpr Who kAllOthers = -3;

inline constexpr Item kAbsent = 0;
using Record = std::map<Item, Item>;  // by cell

struct CellTest {
  Item cell = 0;
  Item value = kAbsent;
  bool is_equal = true;
  friend auto operator<=>(const CellTest&, const CellTest&) = default;
};
// A record matches if it passes all tests of one element. The empty record matches no counter's pattern.
using Pattern = std::vector<std::vector<CellTest>>;

inline constexpr Variable kN = 0;
inline constexpr Variable kT = 1;

struct VariableInfo {
  enum class Kind : std::uint8_t {
    kParameter,  // n, t, or a quotient of them
    kCounter,    // the records that match `pattern`, before the step
    kSigners     // the signatures on `statement` in a certificate that arrives
  };
  Kind kind = Kind::kParameter;
  std::string name;
  Pattern pattern = {};
  Item statement = 0;
};

// The texts are in the syntax of scenarios, where $signer, $sender and $votes(STATEMENT) are still to be filled in.
struct MessageInfo {
  std::string text;
  std::string pattern;
  std::optional<Item> statement;  // if it is signed. Its origin is then the signer, whoever has forwarded it
};

struct PropertyOfMonitor {
  std::string name;
  bool is_safety = true;
  std::string obstacle = {};  // why no proof is tried
};

struct SourceLine {
  std::string file;
  std::size_t line = 0;
  friend auto operator<=>(const SourceLine&, const SourceLine&) = default;
};

struct Vocabulary {
  // Fixed by begin().
  std::vector<Who> names;
  std::vector<Who> trusted;
  std::int64_t resilience = 0;
  bool is_byzantine = true;           // otherwise faulty processes only crash
  bool is_uniform = false;            // the monitor also sees the outputs of processes that crash
  std::vector<std::int64_t> values;   // of the integers in messages
  bool may_need_more_values = false;  // the language could not show that those stand for all others
  bool has_untried_entries = false;   // a table of the code may treat some of the others differently
  std::vector<MessageInfo> messages;
  std::vector<PropertyOfMonitor> properties;
  std::vector<std::string> left_out;  // properties that are about some run, and not about all
  Record correct;                     // the monitor's first record of a correct process

  // These grow.
  std::vector<VariableInfo> variables;
  Constraints facts;        // that define the quotients
  Constraints comparisons;  // of counters, as the code makes them
  std::vector<std::string> statements;
  std::vector<std::string> outputs;
  std::vector<std::string> timers;
  // The language has learned something, such as a new name, that earlier paths ignore. Call begin() again.
  bool is_stale = false;
};

struct Input {
  enum class Kind : std::uint8_t { kStart, kTimer, kMessage, kMonitorStart, kOutput, kProperty };
  Kind kind = Kind::kStart;
  Item item = 0;
  Who origin = kSelf;
  friend auto operator<=>(const Input&, const Input&) = default;
};

struct Effect {
  enum class Kind : std::uint8_t { kSend, kSign, kEmit, kSetTimer, kCancelTimer };
  Kind kind = Kind::kSend;
  Item item = 0;
  Who to = kSelf;
};

// All that the paths for one input depend on, beside the control. With it, the engine asks once and reuses the answer.
// A language gains most if it also keeps plain fields in cells of the process's own record, and not in the control.
struct Footprint {
  std::vector<Item> own;  // the cells that some path reads or writes, best in the order of reading
  // The named processes for which the paths might differ, in the place of an anonymous process or origin.
  std::vector<Who> unlike_self;
  std::vector<Who> unlike_origin;
};

struct Path {
  enum class Ending : std::uint8_t { kReturns, kLeavesBounds, kThrows, kNotFollowed };
  enum class Route : std::uint8_t { kAny, kDirect, kForwarded };  // of a signed message

  Input input;
  Constraints condition;
  std::map<Who, Record> before;  // the cells of other processes that it reads or writes, with kAbsent
  Record after;                  // the same cells of the input's origin, the only other record that may change
  Record own;                    // afterwards, without kAbsent
  Item control = 0;              // afterwards
  std::vector<Effect> effects;
  std::vector<std::uint64_t> draws;
  Route route = Route::kAny;
  Ending ending = Ending::kReturns;
  std::string problem;  // unless it returns
  SourceLine place;     // of the problem, or else of its first effect, or else of its handler
  std::shared_ptr<const Footprint> footprint = {};  // optional; the same for all paths of an input
};

// The code or the monitor is outside of what can be derived.
struct NotDerivable : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Whether a path's condition can hold.
using Feasibility = FunctionRef<bool(const Constraints&)>;

// The functions throw NotDerivable.
class Handlers {
 public:
  virtual ~Handlers() = default;

  // Forgets all numbers. Control 0 is the state before the start.
  virtual void begin() = 0;
  virtual const Vocabulary& vocabulary() const = 0;

  // For kOutput, `name` and `own` are those of the process that emits. For kProperty, only the paths are given on which
  // the property is not true.
  virtual std::vector<Path> paths(Who name, Item control, const Record& own, const std::vector<Input>& inputs,
                                  Feasibility is_feasible) = 0;

  // Before a proof is reported: whatever test the language has of the contract.
  virtual void test_contract() {}
};

}  // namespace parley::derive
