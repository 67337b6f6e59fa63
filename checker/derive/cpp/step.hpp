// One path through a handler of a symbolic build. The handler runs once for each path, and repeats the decisions of a
// script. step.cpp has those decisions and the effects, numbers.cpp the counts and ids, and tallies.cpp the records.
#pragma once

#include <string_view>

#include "checker/derive/cpp/words.hpp"
#include "checker/derive/records.hpp"

namespace parley::derive::cpp {

using Script = std::vector<std::size_t>;

// Each integer multiplies the messages and the locations.
inline constexpr std::size_t kMostIntegers = 6;

struct Refusal {
  std::string advice;
  std::vector<void*> stack;  // at which it was made; empty if the handler had returned
  std::string field;         // of the state, to which it applies
};

// All that is known of a process or the monitor between two steps, but for the records.
struct Control {
  reflect::Value state = {};
  std::set<Item> cells = {};  // that it has ever used. A tally that is made anew gets another
  // What the start of a monitor has found about the instance. The engine sees that only in the paths of properties.
  Constraints condition = {};
  std::map<Who, Record> before = {};
  // Of a monitor, by the last integer of Twins: whether it was emitted before its twin.
  std::map<std::int64_t, bool> is_renamed = {};
};

// Of a comparison of built-in integers. With 0 bytes, `left` is a number that meets n, t, a count or an id.
struct Operands {
  std::uint64_t left = 0;
  std::uint64_t right = 0;
  unsigned bytes = 0;
  void* site = nullptr;  // in the code, unless a symbolic type has compared them
};

class Observer {
 public:
  virtual ~Observer() = default;
  // It may be called where nothing must be thrown.
  virtual void see(const Operands& operands) = 0;
};

class Step final : public Runtime {
 public:
  struct Start {
    Who name = kAnonymous;
    const Control* control = nullptr;
    const Record* own = nullptr;
    Input input;
    const Feasibility* is_feasible = nullptr;
    Script script = {};
    // The cells that take votes for the last of some Twins alone, because the control holds that integer.
    const Items* matching_cells = nullptr;
  };

  Step(const Export& code, Words& words, Start start, Observer* observer);
  ~Step() override;
  Step(const Step&) = delete;
  Step& operator=(const Step&) = delete;

  Operand id_of(Who who) const;
  // After the handler: writes the tallies of `after.state` to the records of the path. Returns a key of the control.
  std::string settle(Control& after);
  // Equal only for values that no code can tell apart.
  std::string key_of(reflect::ConstRef value, bool is_state = false, std::string_view field = {});

  void refuse(const char* advice) override;
  void refuse_conversion(Operand number) override;
  Operand compute(Operation operation, Operand left, Operand right) override;
  bool is_less(Operand left, Operand right) override;
  bool is_equal(Operand left, Operand right) override;
  void require_n(Operand size) override;
  bool contains(const Tally& set, Operand id) override;
  void put(Tally& set, Operand id, bool is_in) override;
  Operand size_of(const Tally& set) override;
  bool is_empty(const Tally& set) override;
  bool pick_member(const Tally& set, Operand& id) override;
  void* entry(const Tally& table, Operand id) override;
  Operand count(const Tally& table, FunctionRef<bool(const void*)> is_counted) override;
  void act(Act act, void* value, Operand to, const char* file, int line) override;
  std::uint64_t choose(std::uint64_t bound) override;
  void note_comparison(std::uint64_t first, std::uint64_t second, unsigned bytes, void* site) override;

  // Turns what the path has read of the picked member into the condition that some process is like it.
  void require_member();

  Path path;
  std::vector<Script> other_scripts;
  std::optional<Refusal> refusal;
  std::set<std::int64_t> new_integers;  // that it has sent
  bool is_void = false;                 // no run takes this path
  bool is_split = false;                // see Twins
  std::uint32_t progress = 0;           // for the watchdog

 private:
  static constexpr Who kMember = kAllOthers - 1;

  bool is_of_monitor() const { return start_.input.kind >= Input::Kind::kMonitorStart; }
  [[noreturn]] void give_up(std::string advice, std::string_view field = {});
  std::size_t fork(std::size_t options);
  bool is_nonnegative(const Linear& linear);
  bool counts_last(Variable counter) const;
  bool lacks_further_tallies(const Linear& linear, bool is_true) const;
  bool is_nonnegative_after_split(const Linear& linear);

  Linear linear_of(Operand operand);
  Linear quotient(const Linear& dividend, const Linear& divisor);
  void watch(Operand left, Operand right);
  void name_process(std::int64_t process);
  bool is_id_below(Operand bound);
  Who who_of(Operand id);

  Item first_entry(Who who, Item cell);
  bool is_member(const Tally& set, Who who, Item entry);
  Linear counter(const std::vector<CellTest>& tests);
  const reflect::Value& value_of(const Tally& table, Item entry) const;
  void settle_parts(reflect::ConstRef value, const std::string& position, std::string_view field,
                    const std::vector<std::int64_t>& keys, Control& after);
  void settle_tally(const Tally& tally, bool is_new, std::string_view field);

  const Export& code_;
  Words& words_;
  Start start_;
  Observer* observer_;
  Runtime* outer_;
  Script taken_;
  std::set<Item> settled_;
  std::map<std::pair<Who, Item>, Item> writes_;  // by process and cell
};

// The return addresses of the calls that lead here.
std::vector<void*> present_stack();

}  // namespace parley::derive::cpp
