// Builds a registry entry from a protocol type. Declares the engines; instantiate_<engine>.cpp.in define them.
#pragma once

#include <memory>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "experiment/engines/kill_outputs.hpp"
#include "experiment/engines/memory.hpp"
#include "experiment/engines/precision.hpp"
#include "experiment/engines/project.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "net/store/has_sessions.hpp"

namespace parley::cli {

template <Process P>
VerbResult simulate(const Experiment& experiment, const VerbOptions& verb);
template <Process P>
VerbResult explore(const Experiment& experiment, const VerbOptions& verb);
template <Process P>
std::unique_ptr<explore::Walk> walk(const Experiment& experiment, const VerbOptions& verb);
template <Process P>
VerbResult attack(const Experiment& experiment, const VerbOptions& verb);
template <Process P>
VerbResult replay(const Experiment& experiment, const world::Trace& trace);
template <Process P>
void complete(const Experiment& experiment, world::Trace& trace, std::size_t most_bytes);
template <Process P>
concretize::Schedule concretize_run(const Experiment& experiment, std::uint32_t faulty, const concretize::ModelRun& run,
                                    const concretize::Limits& limits);
template <Process P>
int run_protocol_node(const Experiment& experiment, const NodeOptions& options);
template <Process P>
std::unique_ptr<store::Session> open_session(boost::asio::io_context& io, const Experiment& experiment,
                                             const NodeOptions& options, store::Session::Callbacks callbacks);

// What the texts of outputs begin with: the names of their types. Numbers have none.
template <class... Outputs>
std::vector<std::string_view> names_of(std::type_identity<std::variant<Outputs...>>) {
  return {names::type_name<Outputs>()...};
}
template <class Output>
std::vector<std::string_view> names_of(std::type_identity<Output>) {
  if constexpr (std::is_class_v<Output>) return {names::type_name<Output>()};
  return {};
}

template <Process P>
ProtocolEntry make_entry(std::string_view family) {
  ProtocolEntry entry;
  entry.name = P::kName;
  entry.family = family;
  entry.properties = P::Problem::kProperties;
  entry.has_timers = !std::is_same_v<typename P::Timer, NoTimer>;
  entry.has_durable = !std::is_same_v<typename P::Durable, NoDurable>;
  entry.takes_topology = requires(const typename P::Config& config) {
    config.topology;
  };
  if constexpr (requires { P::kNoModel; }) entry.no_model = P::kNoModel;
  entry.validate = [](Experiment& experiment) {
    leave_out_unpromised<P>(mixed_config<P>(experiment), experiment);
    check_precision<P>(experiment);
    check_kills(experiment, names_of(std::type_identity<typename P::Output>()));
  };
  entry.run_bytes = &run_bytes<P>;
  entry.processes = [](const Experiment& experiment) { return process_count(honest_config<P>(experiment)); };
  entry.simulate = &simulate<P>;
  entry.explore = &explore<P>;
  entry.walk = &walk<P>;
  entry.attack = &attack<P>;
  entry.replay = &replay<P>;
  entry.complete = &complete<P>;
  entry.node = &run_protocol_node<P>;
  if constexpr (store::HasSessions<P>) entry.open_session = &open_session<P>;
  if constexpr (HasModelMap<P>) {
    entry.project = &project<P>;
    entry.concretize = &concretize_run<P>;
    if constexpr (requires { ModelMap<P>::kSettings; }) entry.model_settings = ModelMap<P>::kSettings;
    entry.models = ModelMap<P>::kModels;
  }
  return entry;
}

}  // namespace parley::cli
