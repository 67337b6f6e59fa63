// Between a protocol's symbolic build and the program that runs it.
//
// That build is the user's source once more, with other types under the names Count, ProcessId, ProcessSet, PerProcess
// and Context (values.hpp, export.hpp). They hold no number that the code could get at. Each of their operations asks
// the Runtime, which decides it for the present path or refuses it.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "protocols/core/property.hpp"
#include "protocols/core/reflect/value.hpp"
#include "support/function_ref.hpp"

namespace parley::derive::cpp {

// A Count, the number in an id, or a built-in integer that meets one of them.
struct Operand {
  std::uint64_t bits = 0;
  std::uint32_t handle = 0;  // 0: it is the constant `bits`
  bool is_signed = false;
};

enum class Operation : std::uint8_t { kAdd, kSubtract, kMultiply, kDivide, kRemainder };

// Whether its owner has been moved from. A plain tally is then neither empty nor whole.
struct MoveFlag {
  MoveFlag() = default;
  MoveFlag(const MoveFlag&) = default;
  MoveFlag& operator=(const MoveFlag&) = default;
  MoveFlag(MoveFlag&& other) noexcept : is_set(std::exchange(other.is_set, true)) {}
  MoveFlag& operator=(MoveFlag&& other) noexcept {
    is_set = std::exchange(other.is_set, true);
    return *this;
  }
  ~MoveFlag() = default;

  bool is_set = false;
};

// What a ProcessSet or a PerProcess holds: the entries of its cell before the step, and those that differ since.
// So a copy is a value of its own, and only the tallies that end up in the state change any record.
struct Tally {
  // Whom a set has where the cell says nothing. A table is kAll once it has its n entries.
  enum class Base : std::uint8_t { kNobody, kAll, kCorrect };

  Base base = Base::kNobody;
  reflect::Value blank = {};       // of a table: the entry where the cell says nothing
  mutable std::uint32_t cell = 0;  // 0: it was made in this step
  mutable std::map<std::int32_t, std::uint32_t> members = {};
  mutable std::vector<std::pair<std::int32_t, reflect::Value>> entries = {};
  MoveFlag moved = {};
};

// The descriptions of the symbolic types are of the kind kErased, with these slots.
namespace slot {
enum : std::uint8_t { kCount = 100, kId, kSet, kTable };
}

enum class Act : std::uint8_t { kSend, kBroadcast, kEmit, kSetTimer, kCancelTimer };

// A refusal is an exception, and counts even if the code catches it.
class Runtime {
 public:
  virtual ~Runtime() = default;

  [[noreturn]] virtual void refuse(const char* advice) = 0;
  [[noreturn]] virtual void refuse_conversion(Operand number) = 0;

  virtual Operand compute(Operation operation, Operand left, Operand right) = 0;
  virtual bool is_less(Operand left, Operand right) = 0;
  virtual bool is_equal(Operand left, Operand right) = 0;
  virtual void require_n(Operand size) = 0;

  virtual bool contains(const Tally& set, Operand id) = 0;
  virtual void put(Tally& set, Operand id, bool is_in) = 0;
  virtual Operand size_of(const Tally& set) = 0;
  virtual bool is_empty(const Tally& set) = 0;
  // False on one path. On the others, `id` is any one member.
  virtual bool pick_member(const Tally& set, Operand& id) = 0;
  virtual void* entry(const Tally& table, Operand id) = 0;
  virtual Operand count(const Tally& table, FunctionRef<bool(const void*)> is_counted) = 0;

  // Moves from `value`.
  virtual void act(Act act, void* value, Operand to, const char* file, int line) = 0;
  virtual std::uint64_t choose(std::uint64_t bound) = 0;

  // The code has compared two built-in integers of so many bytes. `site` is the return address of its report.
  virtual void note_comparison(std::uint64_t first, std::uint64_t second, unsigned bytes, void* site) = 0;
};

// The symbol `parley_symbolic` of a symbolic build.
struct Export {
  Runtime** runtime = nullptr;
  const reflect::ValueOps *config = nullptr, *state = nullptr, *monitor = nullptr;
  const reflect::ValueOps *message = nullptr, *timer = nullptr, *output = nullptr;

  void (*set_size)(void* config, Operand n, Operand t) = nullptr;
  void (*start)(const void* config, void* state, Operand self) = nullptr;
  void (*on_message)(const void* config, void* state, Operand self, Operand from, const void* message) = nullptr;
  void (*on_timer)(const void* config, void* state, Operand self, const void* timer) = nullptr;
  bool (*within_bounds)(const void* config, const void* state) = nullptr;

  void (*start_monitor)(const void* config, void* monitor) = nullptr;
  void (*observe)(void* monitor, Operand who, const void* output) = nullptr;
  PropertySet (*failing)(const void* monitor, bool is_liveness) = nullptr;
  PropertySet (*unpromised)(const void* monitor) = nullptr;
};

}  // namespace parley::derive::cpp
