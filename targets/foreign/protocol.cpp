#include "targets/foreign/protocol.hpp"

#include <charconv>

#include "modules/installation.hpp"
#include "modules/instance.hpp"
#include "modules/loaded.hpp"
#include "targets/foreign/process.hpp"

// Campaigns build on runs that reach new outlines. Only what nodes report counts, with numbers rounded as usual.
template <>
std::uint64_t parley::faults::outline(const foreign::State& value) {
  const auto* node = std::get_if<foreign::Node>(&value);
  if (node == nullptr) return 0;
  std::string coarse;
  const char* const end = node->state.data() + node->state.size();
  for (const char* at = node->state.data(); at != end;) {
    std::uint64_t number = 0;
    const char* const after = std::from_chars(at, end, number).ptr;
    coarse += after == at ? *at : static_cast<char>(std::bit_width(std::min<std::uint64_t>(number, 8)));
    at = std::max(after, at + 1);
  }
  return hash64(coarse);
}
#include "tracer/unmodelled.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::foreign {
namespace {

ErasedConfig configure_foreign(const modules::ConfigSource& source) {
  Settings settings;
  source.read_parameters(experiment::ParameterDescription<Settings>::kType, &settings);
  const std::uint32_t clients = settings.concurrency + 1;
  return erase_config<Protocol>(
      {source.n, static_cast<std::uint32_t>(source.t), clients, 0, instance_of(std::move(settings), source.n)});
}

Program with_tracer(Program program) {
  program.tracer = modules::installation().modules / "parley-tracer";
  if (kHasVirtualTime && exists(program.tracer)) return program;
  throw EnvironmentError(
      "--virtual-time needs a Parley built for x86-64 with libseccomp; test in real time, without it");
}

}  // namespace

Attachment::Attachment(const Program& program, const Instance& instance)
    : Attachment(instance.settings.traced ? with_tracer(program) : program, instance.roster) {}

void register_protocol() {
  modules::ProtocolModule described;
  described.table = &TableOf<Protocol>::kTable;
  described.family = kProtocolName;
  described.configure = &configure_foreign;
  verbs::register_module(described);
}

Instance instance_of(const Experiment& experiment) {
  return typed_config<Protocol>(modules::honest_config<Erased>(experiment)).instance;
}

faults::FaultPlan byzantine_plan(const Instance& instance) {
  faults::FaultPlan plan;
  if (!instance.byzantine) return plan;
  plan.byzantine.push_back({{*instance.byzantine}, {}});
  std::vector<faults::StrategySpec>& strategies = plan.byzantine.back().strategies;
  if (instance.has_fault("mutate")) strategies.emplace_back(faults::ProtocolAttack{std::string(MutateJson::kName), {}});
  if (instance.has_fault("twins")) strategies.emplace_back(faults::Twins{8, faults::SecondFace::kConfig});
  return plan;
}

}  // namespace parley::foreign
