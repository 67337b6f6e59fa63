// The verbs of the protocol target, which run an experiment's protocol in an engine: simulate.cpp, search.cpp (explore
// and attack), replay.cpp, conform.cpp and up.cpp. tour.cpp runs all that apply. The verbs for stores, hosts and
// QUANTAS are in plugins.
#pragma once

#include "deploy/fleet/options.hpp"
#include "targets/core/target.hpp"
#include "verbs/sweep/quantas/quantas.hpp"

namespace parley::targets {

VerbOutcome explore_protocol(const VerbCall& call);
VerbOutcome attack_protocol(const VerbCall& call);
VerbOutcome simulate_protocol(const VerbCall& call);
VerbOutcome replay_protocol(const VerbCall& call);
VerbOutcome conform_protocol(const VerbCall& call);
VerbOutcome tour_protocol(const VerbCall& call);
VerbOutcome up_protocol(const VerbCall& call);

VerbOutcome verify_handlers(const VerbCall& call);
VerbOutcome load_store(const VerbCall& call);
VerbOutcome serve_store(const VerbCall& call);
VerbOutcome manage_members(const VerbCall& call);
VerbOutcome up_quantas(const VerbCall& call, const nlohmann::json& document);

// One campaign of `attack`. `tag` is part of the names of its files.
VerbResult attack_instance(verbs::Campaigns& campaigns, const Experiment& experiment, const VerbOptions& options,
                           const std::string& tag = {});

// Whether `up` or `load` makes one run on this machine, and reports it as such. Throws InputError.
bool is_single_local_run(const Command& command);
VerbOutcome run_on_hosts(const VerbCall& call);

// `replay --break`: executes the trace once and traps before the step. Without a debugger, starts gdb to do that.
int replay_to_breakpoint(const Command& command, std::size_t step, char** argv);

struct StoresPlugin : modules::Plugin {
  static constexpr const char* kName = "stores";
  decltype(&load_store) load = load_store;
  decltype(&serve_store) gateway = serve_store;
  decltype(&manage_members) member = manage_members;
};

struct HostsVerbs : modules::Plugin {
  static constexpr const char* kName = "hosts";
  decltype(&run_on_hosts) run = run_on_hosts;
};

struct QuantasPlugin : verbs::QuantasReader {
  decltype(&up_quantas) up = up_quantas;
};

}  // namespace parley::targets
