// A run of a first-order model, as a refinement mapping describes it. See docs/conform.md.
#pragma once

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "protocols/core/ids.hpp"

namespace parley {

// An element of a sort, an integer or a truth value. A sort consists of the numbers that the run mentions for it.
struct Element {
  template <std::integral Number>
  constexpr Element(Number number) : value(static_cast<std::int64_t>(number)) {}  // NOLINT(google-explicit-constructor)
  constexpr Element(ProcessId process) : value(process.value) {}                  // NOLINT(google-explicit-constructor)

  std::int64_t value;
  bool is_open = false;
};
using Elements = std::initializer_list<Element>;

// As the argument of a transition: the checker picks an element that enables it.
inline constexpr Element kAnyElement = [] {
  Element any = 0;
  any.is_open = true;
  return any;
}();

// Calls are recorded and checked when the run has ended, because only then are the sorts known. Unknown names and wrong
// numbers of arguments throw InputError.
class AbstractRun {
 public:
  AbstractRun() = default;
  virtual ~AbstractRun() = default;
  AbstractRun(const AbstractRun&) = delete;
  AbstractRun& operator=(const AbstractRun&) = delete;

  // An entry of an immutable symbol or of the initial state. The result must satisfy the model's axioms and `init`.
  // Otherwise relations are false, and mutable functions are 0 or the least element.
  virtual void set(std::string_view symbol, Elements arguments, Element value) = 0;
  void set(std::string_view relation, Elements arguments) { set(relation, arguments, true); }
  // Sorts `element` by `key` in one of Refinement::orders. The default key is the element itself.
  virtual void sort_key(std::string_view order, Element element, Element key) = 0;

  // Makes the relation `member(process, quorum)` that of sets of at least `size` of the processes 0 .. n-1.
  virtual void define_quorums(std::string_view member, std::uint32_t n, std::uint32_t size) = 0;
  // The element for this set. Rejects the step if it is too small.
  virtual Element quorum(const ProcessSet& members) = 0;

  // The model takes a transition, whose guards must hold.
  virtual void take(std::string_view transition, Elements arguments) = 0;
  // The same, unless an earlier take_once had these arguments: for retransmissions.
  virtual void take_once(std::string_view transition, Elements arguments) = 0;
  // The model's present state must have this entry.
  virtual void expect(std::string_view symbol, Elements arguments, Element value) = 0;
  void expect(std::string_view relation, Elements arguments) { expect(relation, arguments, true); }

  // The step corresponds to nothing in the model.
  virtual void reject(std::string_view reason) = 0;
  // From this step on, the run uses something that the model leaves out.
  virtual void out_of_scope(std::string_view reason) = 0;

  // A further, independent run of the model, such as one per payment. It lives as long as this one.
  virtual AbstractRun& add_instance() = 0;
};

}  // namespace parley
