#include "targets/specs/options.hpp"

#include "targets/core/option_checks.hpp"
#include "verbs/core/explore_command.hpp"
#include "verbs/verify/verify_command.hpp"

namespace parley::targets {
namespace {

// The names are Apalache's and Quint's.
void add_finite_options(CLI::App& verify, Command& command) {
  FiniteCommand& given = command.own<FiniteCommand>();
  const auto own = [&](CLI::Option* option) {
    return option->each([&given](const std::string&) { given.is_asked_for = true; });
  };
  const auto add = [&](const char* names, auto& value, const char* help) {
    return own(verify.add_option(names, value, help))->allow_extra_args(false)->check(not_empty("a name"));
  };
  add("--inv,--invariant", given.invariants, "invariants to check, separated by commas");
  add("--inductive,--inductive-invariant", given.inductive,
      "prove this invariant by induction, and the others from it");
  add("--temporal", given.temporal, "temporal properties, separated by commas");
  add("--init", given.init, "the initial predicate (default: Init, or init)");
  add("--next,--step", given.next, "the action of a step (default: Next, or step)");
  add("--cinit", given.cinit, "a predicate that chooses the constants");
  add("--config", given.config, "TLC's configuration (default: the .cfg file of the same name)");
  const auto lacks = [&](const char* name) { return verify.get_option_no_throw(name) == nullptr; };
  if (lacks("--set")) add("--set", command.settings, "a constant as in a .cfg file, such as N=4");
  if (lacks("--depth"))
    add("--depth,--length,--max-steps", command.own<verbs::VerifyCommand>().depth, "the most steps")
        ->check(whole_number());
  if (verify.get_name() == "simulate")
    add("--liveness", command.own<verbs::ExploreCommand>().liveness,
        "search for fair loops among the states of the runs: on (default) or off")
        ->check(CLI::IsMember({"on", "off"}));
  add("--main", given.main, "Quint's main module");
  const auto set_deadlock = [&given](std::int64_t count) { given.deadlock = count > 0; };
  own(verify.add_flag_function("--deadlock,!--no-deadlock", set_deadlock,
                               "check that every state has a successor, or do not"));
  CLI::Option* writes = own(verify.add_flag("--write-translation", given.writes_translation,
                                            "write the translation of a PlusCal algorithm into its module"));
  own(verify.add_flag("--stored-translation", given.uses_stored_translation,
                      "check the translation that a module stores, and not its PlusCal algorithm"))
      ->excludes(writes);
  if (lacks("--max-memory"))
    add("--max-memory", command.max_memory_mib, "memory limit in MiB (default: half of the machine's)")
        ->check(CLI::Range(1, 1 << 30));
  verify.add_option("--tlc", given.tlc, "the class path of the TLA+ tools")->envname("PARLEY_TLC");
  verify.add_option("--quint", given.quint, "Quint's program (default: quint)")->envname("PARLEY_QUINT");
}

void declare_specification_options(CLI::App& app, Command& command) {
  for (const char* verb : {"verify", "tour", "explore", "attack", "simulate", "replay"})
    add_finite_options(*app.get_subcommand(verb), command);
}

// A threshold automaton in TLA+ is also a specification, and the options say which is meant.
bool names_finite_instance(const Command& command) {
  if (command.verb_has(verbs::VerbRow::kOwnWords)) return true;
  if (command.files.empty() || command.names_code_alone()) return false;
  return command.own<FiniteCommand>().is_asked_for ||
         (command.files.front().extension() == ".tla" && command.own<verbs::VerifyCommand>().depth);
}

}  // namespace

const TargetType kSpecificationTarget{
    "TLA+ or Quint",       open_in_plugin<SpecsTarget>, declare_specification_options, "",
    names_finite_instance, /*has_own_tour=*/true};

}  // namespace parley::targets
