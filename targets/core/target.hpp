// A target is what is tested: a protocol, nodes, servers, a model or a history. Each has one folder in targets/
// (docs/decisions/0045-a-target-is-an-object.md). Its verbs return an outcome (outcome.hpp) for the caller to show, and
// search_route.hpp connects searches to the campaign driver.
#pragma once

#include <span>

#include "modules/plugin.hpp"
#include "targets/core/outcome.hpp"
#include "verbs/command/listener.hpp"

namespace CLI {  // NOLINT(readability-identifier-naming): CLI11's
class App;
}

namespace parley::targets {

// An input that has been opened for one command.
class Target {
 public:
  struct Verb {
    std::string_view name;
    VerbOutcome (*run)(const VerbCall&);
  };

  // `verbs` must outlive it.
  Target(Command command, std::span<const Verb> verbs) : command_(std::move(command)), verbs_(verbs) {}

  // With what the input implies.
  const Command& command() const { return command_; }

  // Runs the command's verb. Throws InputError and EnvironmentError.
  VerbOutcome run(verbs::Listener& listener, const std::atomic<bool>& stop) const;

 private:
  Command command_;
  std::span<const Verb> verbs_;
};

// The group for an option that a target declares, but that all targets take.
inline constexpr const char* kCommonOptions = "Common";

// What is known of a target before any input is opened. It stands in the folder's options.cpp, which is in the library,
// while the rest of the folder may be a plugin.
struct TargetType {
  // As help calls it. If it is empty, no kind of file opens this target, and its options count as common ones.
  std::string_view name;
  Target (*open)(Command) = nullptr;  // the folder's entry point
  // Adds its options to the verbs. A verb has each name once, so a later target that wants the same option lists it in
  // `shares`, and reads it from the struct of the target that declared it.
  void (*declare)(CLI::App&, Command&) = nullptr;
  std::string_view shares = {};  // separated by spaces
  // Whether the options name this target, whatever the files are.
  bool (*claims)(const Command&) = nullptr;
  bool has_own_tour = false;  // otherwise `tour` is the first verb of the kind, and then `report`
};

// The entry point of a target in a plugin.
template <class Table>
Target open_in_plugin(Command command) {
  return modules::plugin<Table>().open(std::move(command));
}

// The file of a verb that replays one `noun`, which has no settings. Throws InputError.
const std::filesystem::path& file_to_replay(const Command& command, std::string_view noun);

// For verbs that run code under test in this process: running out of memory then gives a verdict. Both do nothing
// unless the listener owns the program.
void guard_memory(const VerbCall& call);
void guard_memory_of_steps(const VerbCall& call);

}  // namespace parley::targets
