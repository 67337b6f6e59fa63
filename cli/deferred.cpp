// What the parts offer the rest of the library and each other, beside the entry points of targets and verbs, whose
// forwarders the build writes.
#include "cli/deferred.hpp"

#include <dlfcn.h>

#include "cli/report/hosts/report.hpp"
#include "deploy/hosts/verbs.hpp"
#include "experiment/conformance/campaign/campaign_conformance.hpp"
#include "experiment/conformance/model_standing.hpp"
#include "experiment/conformance/prove.hpp"
#include "experiment/conformance/trace_conformance.hpp"
#include "experiment/exploration/explore_plain.hpp"
#include "experiment/kernels/kernels.hpp"
#include "experiment/modules/hosted.hpp"
#include "experiment/modules/installation.hpp"
#include "experiment/sweeps/quantas/quantas.hpp"
#include "models/first_order/reader.hpp"
#include "models/readers/tla_reader.hpp"
#include "support/error.hpp"
#include "targets/foreign/verbs.hpp"
#include "targets/protocol/verbs.hpp"
#include "targets/serve/serve.hpp"
#include "targets/specs/follow_in_spec.hpp"

namespace parley {

void* definition_in_part(const std::string& part, void* forwarder) {
  void* handle = dlopen(cli::built_in_module("part_" + part).c_str(), RTLD_NOW | RTLD_LOCAL);
  if (handle == nullptr)  // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc keeps the message per thread
    throw EnvironmentError("cannot load a part of Parley: " + std::string(dlerror()));
  Dl_info symbol{};
  check(dladdr(forwarder, &symbol) != 0 && symbol.dli_sname != nullptr, "a forwarder is exported");
  void* definition = dlsym(handle, symbol.dli_sname);
  check(definition != nullptr && definition != forwarder, "a part defines its entry points");
  return definition;
}

cli::VerbOutcome cli::run_with_nodes(const Command& command, const NodeVerb& verb) {
  return from_part<run_with_nodes>("foreign")(command, verb);
}

finite::FollowedRuns cli::follow_in_spec(const std::filesystem::path& module, const std::string& class_path,
                                         const finite::RunsToFollow& runs, const std::atomic<bool>& stop,
                                         Listener* listener) {
  return from_part<follow_in_spec>("specs")(module, class_path, runs, stop, listener);
}

cli::VerbOutcome cli::serve_states(const VerbCall& call, const Experiment& experiment,
                                   std::unique_ptr<explore::Walk> walk, const world::Trace* trace) {
  return from_part<serve_states>("stores")(call, experiment, std::move(walk), trace);
}

cli::VerbOutcome cli::up_quantas(const VerbCall& call, const nlohmann::json& document) {
  return from_part<up_quantas>("extras")(call, document);
}

std::filesystem::path cli::hosts::write_report(const std::vector<SweepPoint>& points, const VerbResult& sweep,
                                               const std::filesystem::path& out) {
  return from_part<write_report>("hosts")(points, sweep, out);
}

first_order::Model first_order::read_pyv(std::string_view text, std::string_view file) {
  return from_part<read_pyv>("first_order")(text, file);
}

conform::ExecutableModel conform::make_executable(first_order::Model model, std::string file, std::string_view orders) {
  return from_part<make_executable>("first_order")(std::move(model), std::move(file), orders);
}

// Building the part does not count towards the time limit.
void cli::add_proof(const Proof& proof, const first_order::Resources& resources, VerbResult& result) {
  const auto begin = std::chrono::steady_clock::now();
  const auto definition = from_part<add_proof>("first_order");
  const auto waited = std::chrono::steady_clock::now() - begin;
  first_order::Resources later = resources;
  if (later.deadline < decltype(later.deadline)::max() - waited) later.deadline += waited;
  definition(proof, later, result);
}

cli::VerbResult cli::conform_to_first_order(const Experiment& experiment, const world::Trace& trace,
                                            const MappedModel& mapped, const std::atomic<bool>* stop) {
  return from_part<conform_to_first_order>("first_order")(experiment, trace, mapped, stop);
}

cli::VerbResult cli::attack_with_conformance(const Experiment& experiment, const VerbOptions& verb,
                                             const MappedModel& mapped) {
  return from_part<attack_with_conformance>("first_order")(experiment, verb, mapped);
}

cli::ModelStanding cli::prove_or_watch(conform::ExecutableModel& compiled, unsigned threads,
                                       const std::atomic<bool>& stop) {
  return from_part<prove_or_watch>("first_order")(compiled, threads, stop);
}

cli::HostedProtocol cli::host_protocol(const std::filesystem::path& file) {
  return from_part<host_protocol>("hosted")(file);
}

int cli::run_agent(const Command& command, const HostsCommand& given, const std::atomic<bool>& stop) {
  return from_part<run_agent>("hosts")(command, given, stop);
}

cli::VerbResult cli::explore_plain(const Experiment& experiment, const VerbOptions& verb) {
  return from_part<explore_plain>("plain")(experiment, verb);
}

cli::VerbResult cli::replay_plain(const Experiment& experiment, const world::Trace& trace) {
  return from_part<replay_plain>("plain")(experiment, trace);
}

std::unique_ptr<explore::Walk> cli::walk_plain(const Experiment& experiment) {
  return from_part<walk_plain>("plain")(experiment);
}

ThresholdAutomaton read_tla(std::string_view text, std::string_view file_name) {
  return from_part<read_tla>("extras")(text, file_name);
}

ThresholdAutomaton read_configured_tla(std::string_view text, std::string_view file_name, std::string_view config,
                                       std::string_view config_name) {
  return from_part<read_configured_tla>("extras")(text, file_name, config, config_name);
}

std::vector<cli::SweepPoint> cli::read_quantas(const nlohmann::json& document, const std::filesystem::path& name,
                                               QuantasMode mode) {
  return from_part<read_quantas>("extras")(document, name, mode);
}

void cli::add_quantas_metrics(const std::vector<SweepPoint>& points, VerbResult& result) {
  from_part<add_quantas_metrics>("extras")(points, result);
}

cli::VerbResult cli::measure_kernels(unsigned threads, const std::atomic<bool>& stop,
                                     const std::function<void(const std::string&)>& tell) {
  return from_part<measure_kernels>("extras")(threads, stop, tell);
}

}  // namespace parley
