#include "cli/dispatch.hpp"

#include "cli/console/console.hpp"
#include "cli/output.hpp"
#include "cli/report/hosts/plugin.hpp"
#include "cli/source_tools.hpp"
#include "cli/verbs/verbs.hpp"
#include "deploy/cluster/run_node.hpp"
#include "deploy/hosts/verbs.hpp"
#include "deploy/store/store_command.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/ranks.hpp"
#include "modules/installation.hpp"
#include "support/privacy.hpp"
#include "support/resources.hpp"
#include "verbs/attack/attack_command.hpp"

namespace parley::cli {
namespace {

using Run = int (*)(const Command&, const std::atomic<bool>& stop);

// All other verbs are those of a target.
constexpr std::pair<std::string_view, Run> kVerbsWithoutTarget[] = {
    {"agent",
     [](const Command& command, const auto& stop) {
       return modules::plugin<HostsPlugin>().agent(command, command.own<deploy::HostsCommand>(), stop);
     }},
    {"doctor", [](const Command& command, const auto& /*stop*/) { return run_doctor(command); }},
    {"keygen", [](const Command& command, const auto& /*stop*/) { return run_keygen(command); }},
    {"list", run_list},
    {"new", [](const Command& command, const auto& /*stop*/) { return run_new(command); }},
    {"node", deploy::run_node},
    {"report", run_report}};

}  // namespace

int dispatch(Command& command) {
  for (const std::filesystem::path& file : command.files) support::inherit_privacy(file);
  for (const std::filesystem::path& file :
       {command.own<verbs::AttackCommand>().from, command.own<deploy::StoreCommand>().judge})
    support::inherit_privacy(file);
  experiment::on_all_ranks([&] { return check_outputs(command), true; });
  const std::atomic<bool>& stop = experiment::stop_flag();
  const experiment::Deadline deadline(command.timeout_seconds);
  if (experiment::Ranks* const shared = experiment::ranks()) {
    if (!command.verb_has(verbs::VerbRow::kMpi))
      throw EnvironmentError("MPI supports simulate, explore and attack, not " + command.verb);
    command.quiet = command.quiet || shared->rank() > 0;
  }
  if (command.quiet) modules::silence_build_notes();
  if (!command.source.empty())
    experiment::on_all_ranks([&] { return load_source(command, command.own<targets::SourceCommand>()), true; });
  if (command.threads == 0)
    command.threads = experiment::ranks() == nullptr ? support::usable_cores() : experiment::ranks()->cores();
  for (const auto& [name, run] : kVerbsWithoutTarget)
    if (name == command.verb) return run(command, stop);
  return run_on_console(command, stop);
}

}  // namespace parley::cli
