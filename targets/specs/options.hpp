// The target of finite instances of TLA+ and Quint specifications. front_ends.hpp runs the languages' own parsers,
// loading.hpp poses the problem, check_spec.cpp searches it, and run_views.hpp shows the runs that it finds.
#pragma once

#include "targets/core/target.hpp"
#include "verbs/verify/model_file.hpp"

namespace parley::targets {

// Empty: not given.
struct FiniteCommand {
  bool is_asked_for = false;  // by an option that applies to nothing else
  std::filesystem::path config;
  std::string main;
  std::string init;
  std::string next;
  std::string cinit;
  std::string inductive;
  std::vector<std::string> invariants;
  std::vector<std::string> temporal;
  std::optional<bool> deadlock;
  std::string tlc;
  std::string quint = "quint";
  bool writes_translation = false;  // of a PlusCal algorithm
  bool uses_stored_translation = false;
};

extern const TargetType kSpecificationTarget;

// The entry point. Throws InputError.
Target open_specification(Command command);

struct SpecsTarget : verbs::TlaReader {
  decltype(&open_specification) open = open_specification;
};

}  // namespace parley::targets
