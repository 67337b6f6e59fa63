// The verbs' engines, instantiated once for the erased protocol. The two in which speed matters are in generic.cpp.
#include "experiment/engines/entry.hpp"

#include "experiment/engines/attack.hpp"
#include "experiment/engines/concretize.hpp"
#include "experiment/engines/explore.hpp"
#include "experiment/engines/replay.hpp"

namespace parley::cli {
namespace {

// What the texts of such values begin with: the names of their types. Numbers have none.
std::vector<std::string_view> type_names(const reflect::Type& type) {
  if (type.kind <= reflect::Kind::kEnum) return {};
  if (type.kind != reflect::Kind::kVariant) return {type.name};
  std::vector<std::string_view> names;
  for (const reflect::Type* alternative : type.parts) names.push_back(alternative->name);
  return names;
}

// store::HasSessions, for a module.
bool has_sessions(const ProtocolModule& described) {
  const auto& values = described.table->values;
  return described.check_sessions != nullptr &&
         *values[value_slot::kOutput].identity == typeid(problems::ReplicatedLogOutput) &&
         std::ranges::count(type_names(*values[value_slot::kTimer].type), names::type_name<consensus::AskDue>()) > 0;
}

void validate_instance(Experiment& experiment) {
  const faults::MixedConfig<Erased> config = mixed_config<Erased>(experiment);
  leave_out_unpromised<Erased>(config, experiment);
  check_precision<Erased>(experiment);
  check_kills(experiment, type_names(*config.table().values[value_slot::kOutput].type));
}

}  // namespace

ProtocolEntry entry_of(const ProtocolModule& described) {
  const ProtocolFacts& facts = described.table->facts;
  ProtocolEntry entry{};
  entry.name = facts.name;
  entry.family = described.family;
  entry.properties = facts.properties;
  entry.has_timers = facts.has_timers;
  entry.has_durable = facts.has_durable;
  entry.takes_topology = described.takes_topology;
  entry.no_model = described.no_model;
  entry.validate = &validate_instance;
  entry.run_bytes = &run_bytes<Erased>;
  entry.processes = [](const Experiment& experiment) { return process_count(honest_config<Erased>(experiment)); };
  entry.simulate = &simulate<Erased>;
  entry.explore = &explore<Erased>;
  entry.walk = &walk<Erased>;
  entry.attack = &attack<Erased>;
  entry.replay = &replay<Erased>;
  entry.complete = &complete<Erased>;
  entry.node = &run_protocol_node<Erased>;
  if (has_sessions(described)) entry.open_session = &open_session<Erased>;
  if (described.projections != nullptr) {
    entry.project = &project<Erased>;
    entry.concretize = &concretize_run<Erased>;
    entry.model_settings = described.model_settings;
    entry.models = described.models;
  }
  return entry;
}

}  // namespace parley::cli
