// The Handlers of a protocol in C++: runs its symbolic build (runtime.hpp) from one control along all paths. That build
// is the user's source with symbolic counts and ids (values.hpp), and a handler runs once for each path (step.hpp).
// scout.hpp learns how the code treats the integers in messages, and lockstep.hpp tests on random inputs that the
// symbolic and the plain build are one program.
#pragma once

#include <atomic>
#include <functional>
#include <span>

#include "checker/derive/cpp/step.hpp"
#include "protocols/core/facts.hpp"

namespace parley::derive::cpp {

// Lines of the user's source.
class Places {
 public:
  virtual ~Places() = default;
  // Where a function, a type or a field of this name is declared.
  virtual SourceLine of_word(std::string_view word) = 0;
  // The innermost one, if there is any.
  virtual std::optional<SourceLine> of_stack(std::span<void* const> stack) = 0;
  // The same, unless a container or an algorithm that does the same at any size lies in between.
  virtual std::optional<SourceLine> of_comparison(std::span<void* const> stack) = 0;
  // As the user would write its file.
  virtual SourceLine shown(SourceLine place) = 0;

  NotDerivable obstacle_at(const SourceLine& place, std::string_view advice);
};

// A symbolic build, with what the plain one says about the protocol.
struct Code {
  const Export* exported = nullptr;
  std::function<void(void* config)> read_parameters;
  const ProtocolFacts* facts = nullptr;
  std::int64_t resilience = 0;
  std::set<Who> names;  // in the Config
  Places* places = nullptr;
  const std::atomic<bool>* stop = nullptr;
  bool has_lookups = false;  // in constant tables or masks, which tell integers apart with no comparison
};

// Throws NotDerivable unless the engine can list the messages, and print the timers and outputs.
void require_plain_values(const reflect::Type& message, const reflect::Type& timer, const reflect::Type& output,
                          Places& places);

// For the process itself and for those that it sends to.
bool have_same_outcome(const Path& one, const Path& other);

class Machine final : public Handlers {
 public:
  // The observer sees the comparisons of its paths.
  Machine(const Code& code, Coverage coverage, Observer* observer = nullptr);

  const std::set<std::int64_t>& integers() const { return words_.integers; }
  std::vector<std::int64_t> integers_in_output(Item item) const { return integers_in(words_.outputs[item].ref()); }
  std::vector<std::int64_t> integers_in_message(Item item) const { return integers_in(words_.messages[item].ref()); }
  // REQUIRES: it is a message, a timer or an output.
  reflect::ConstRef value_of(const Input& input) const;
  SourceLine place_of_handler(Input::Kind kind) const;
  // None before the start, and outside of within_bounds.
  std::optional<reflect::ConstRef> state_of(Item control) const;
  void begin() override;
  const Vocabulary& vocabulary() const override { return words_.vocabulary; }
  std::vector<Path> paths(Who name, Item control, const Record& own, const std::vector<Input>& inputs,
                          Feasibility is_feasible) override;

 private:
  void configure();
  std::vector<Path> paths_with(Step::Start start, Item control, const std::vector<Input>& inputs);
  bool learn_matching_cells(const Control& control, const std::vector<Path>& paths, Items& cells);
  void list_messages();
  // Whether the path is to be given.
  bool follow(Step& step, Item control);
  bool run(Step& step, Control& after);
  void note_order(Item output, Control& after) const;
  Item number_of(const std::string& key, Control after);

  const Code& code_;
  const Export& exported_ = *code_.exported;
  Observer* observer_;
  std::vector<std::int64_t> order_;  // of the integers
  Words words_;
  reflect::Value config_;
  std::deque<Control> controls_;
  std::map<std::tuple<std::string, Constraints, std::map<Who, Record>>, Item> numbers_;
  std::map<std::tuple<Who, Item, Record>, Items> matching_cells_;  // see Step::Start
};

}  // namespace parley::derive::cpp
