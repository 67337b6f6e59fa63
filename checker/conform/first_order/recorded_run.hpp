// Keeps what a refinement mapping says about one run.
#pragma once

#include <array>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "checker/conform/first_order/executable_model.hpp"
#include "checker/conform/first_order/structure.hpp"
#include "models/refinements/abstract_run.hpp"

namespace parley::conform {

using Arguments = std::array<Value, kMaxArity>;

// One call of the mapping. Elements are the mapping's own numbers.
struct Action {
  enum class Kind : std::uint8_t { kSet, kSortKey, kTake, kExpect };

  Kind kind = Kind::kSet;
  std::size_t id = 0;  // of the symbol or transition
  std::size_t step = 0;
  Arguments arguments = {};
  Value value = 0;
  std::array<bool, kMaxArity> is_open = {};  // by argument
};

struct Objection {
  bool is_out_of_scope = false;
  std::size_t step = 0;
  std::string reason;
};

class RecordedRun final : public AbstractRun {
 public:
  // `parent` is the run whose add_instance made this one.
  explicit RecordedRun(const ExecutableModel& model, RecordedRun* parent = nullptr);

  // Later calls belong to this step of the trace.
  void begin_step(std::size_t step) { step_ = step; }

  using AbstractRun::expect;
  using AbstractRun::set;
  void set(std::string_view symbol, Elements arguments, Element value) override;
  void sort_key(std::string_view order, Element element, Element key) override;
  void define_quorums(std::string_view member, std::uint32_t n, std::uint32_t size) override;
  Element quorum(const ProcessSet& members) override;
  void take(std::string_view transition, Elements arguments) override;
  void take_once(std::string_view transition, Elements arguments) override;
  void expect(std::string_view symbol, Elements arguments, Element value) override;
  void reject(std::string_view reason) override { object(false, reason); }
  void out_of_scope(std::string_view reason) override { object(true, reason); }
  AbstractRun& add_instance() override { return root_.instances_.emplace_back(model_, &root_); }

  const std::vector<Action>& actions() const { return actions_; }
  const std::list<RecordedRun>& instances() const { return instances_; }
  // The first, from any instance. No transition or expectation is recorded after it.
  const std::optional<Objection>& objection() const { return objection_; }
  // For people: a quorum is shown by its members.
  std::string text_of(SortId sort, Value element) const;

 private:
  Action symbol_action(Action::Kind kind, std::string_view name, Elements arguments, Element value) const;
  Action transition_action(std::string_view name, Elements arguments) const;
  void object(bool is_out_of_scope, std::string_view reason);
  [[noreturn]] void refuse(std::string_view name, const std::string& expectation) const;

  const ExecutableModel& model_;
  RecordedRun& root_;
  std::size_t step_ = 0;
  std::vector<Action> actions_;
  std::set<std::tuple<std::size_t, Arguments, std::array<bool, kMaxArity>>> taken_;
  std::list<RecordedRun> instances_;
  std::optional<Objection> objection_;
  std::string member_;
  std::optional<SortId> quorum_sort_;
  std::uint32_t processes_ = 0;
  std::uint32_t quorum_size_ = 0;
  std::map<std::vector<std::uint32_t>, Value> quorums_;
};

}  // namespace parley::conform
