// A protocol without its types, as the runtime takes it.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "values.hpp"

namespace parley::kit::detail {

// Of a property or an invariant.
struct Entry {
  std::string kind;
  std::string name;
  std::string formula;
};

// A type, with the alternatives that may stand for it.
struct Role {
  std::size_t index = 0;  // in the schema
  const std::type_info* whole = &typeid(void);
  std::vector<std::type_index> alternatives = {};
};

template <class T>
Role role_of(Types& types, const T* /*type*/) {
  return {declare<T>(types), &typeid(T)};
}

template <class... Alternatives>
Role role_of(Types& types, const std::variant<Alternatives...>* /*type*/) {
  using Union = std::variant<Alternatives...>;
  return {declare<Union>(types), &typeid(Union), {typeid(Alternatives)...}};
}

struct Judgement {
  std::string state;
  std::uint64_t true_properties = 0;  // a bit each
};

struct AnyMonitor {
  std::vector<Entry> properties;
  bool is_uniform = false;
  bool sees_restarted = false;
  std::size_t (*declare_state)(Types&) = nullptr;
  Role (*declare_output)(Types&) = nullptr;
  std::function<Judgement(std::string_view config, std::string_view correct)> start;
  std::function<Judgement(std::string_view state, Id who, std::string_view output)> observe;
};

struct AnyInvariant {
  Entry entry;
  std::function<bool(std::string_view views)> holds;  // each view is followed by its fingerprint
};

class AnyNode {
 public:
  virtual ~AnyNode() = default;
  virtual void on_message(Id from, std::string_view message) = 0;
  virtual void on_timer(const std::string& name) = 0;
  virtual void write(std::uint64_t value) = 0;
  virtual bool wants_writes() = 0;
  virtual std::string view() = 0;
  virtual std::optional<std::string> fingerprint() = 0;
};

struct Program {
  std::string name;
  std::uint32_t resilience = 0;
  bool is_crash_only = false;
  std::chrono::nanoseconds tick{};
  std::chrono::nanoseconds write_every{};
  AnyMonitor monitor;
  std::vector<AnyInvariant> invariants = {};
  bool has_files = false;
  std::vector<std::string> node_globals = {};

  Types types = {};
  std::size_t config = 0;
  std::size_t view = 0;
  Role message = {};
  Role output = {};
  std::optional<Role> durable = {};
  std::string defaults = {};
  std::string first_view = {};  // until the constructor has returned

  std::unique_ptr<AnyNode> (*start)(std::string_view config) = nullptr;
  std::uint64_t (*random_seeds)(std::string_view config) = nullptr;  // 0: any
  void (*skip_durable)(Reader&) = nullptr;
  // A wrong parameter and what it must be, or two empty texts.
  std::function<std::pair<std::string, std::string>(std::string_view config)> validate = {};
};

[[noreturn]] void serve_program(Program given, int argc, char** argv);

}  // namespace parley::kit::detail
