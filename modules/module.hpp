// What a protocol's module gives the program: its table, how to configure it, and optionally a refinement mapping and
// specialised hot loops (hot_loops.hpp). Includes no engine, so that a module compiles in seconds. loaded.hpp loads
// modules, build_cache.hpp keeps compiled ones by digest, and instance.hpp makes an instance from an experiment.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "experiment/readers/parameter_type.hpp"
#include "models/maps/projection.hpp"
#include "models/maps/state_view.hpp"
#include "modules/export.hpp"
#include "modules/missing_members.hpp"
#include "net/store/check_sessions.hpp"
#include "protocols/core/erase.hpp"

namespace parley {
struct Refinement;
}

namespace parley::modules {

struct HotLoops;

template <class P>
concept HasModelMap = requires {
  ModelMap<P>::kModels;
};

// The parts of an experiment that make a Config.
struct ConfigSource {  // NOLINT(cppcoreguidelines-pro-type-member-init): references have no default
  std::uint32_t n;
  std::uint64_t t;
  const Topology& topology;
  FunctionRef<void(const experiment::ParameterType&, void* config)> read_parameters;
};

struct ProtocolModule {
  const ProtocolTable* table = nullptr;
  std::string_view family;
  bool takes_topology = false;
  ErasedConfig (*configure)(const ConfigSource&) = nullptr;
  const HotLoops* hot_loops = nullptr;
  // Null unless the protocol has the parameters of a replicated store.
  void (*check_sessions)(const ErasedConfig&, const std::string& file) = nullptr;

  // The members of ModelMap (models/maps/projection.hpp); empty without a map.
  std::span<const std::string_view> models;
  std::string_view model_settings;
  std::string_view no_model;
  std::vector<Projection> (*projections)(const ErasedConfig&, const ProcessSet&,
                                         const std::vector<StateView<Erased>>&) = nullptr;
  Erased::State (*seen)(const Erased::State&) = nullptr;
  const Refinement* refinement = nullptr;  // to a first-order model
};

template <Process P>
typename P::Config configure(const ConfigSource& source) {
  typename P::Config config;
  config.n = source.n;
  if constexpr (requires { config.t; }) config.t = static_cast<decltype(config.t)>(source.t);
  if constexpr (requires { config.topology; }) config.topology = source.topology;
  source.read_parameters(experiment::ParameterDescription<typename P::Config>::kType, &config);
  return config;
}

template <HasModelMap P>
constexpr void add_model_map(ProtocolModule& described) {
  using State = typename P::State;
  described.models = ModelMap<P>::kModels;
  if constexpr (requires { ModelMap<P>::kSettings; }) described.model_settings = ModelMap<P>::kSettings;
  described.projections = [](const ErasedConfig& config, const ProcessSet& correct,
                             const std::vector<StateView<Erased>>& erased) {
    std::vector<StateView<P>> views(erased.size());
    for (std::size_t index = 0; index < views.size(); ++index) {
      const StateView<Erased>& view = erased[index];
      views[index] = {view.step, view.process, view.up, view.state.as<State>()};
    }
    return ModelMap<P>::projections(typed_config<P>(config), correct, views);
  };
  if constexpr (requires(const State& state) { ModelMap<P>::seen(state); })
    described.seen = [](const Erased::State& state) {
      State seen = ModelMap<P>::seen(state.as<State>());
      return Erased::State::moved_from(state.table(), &seen);
    };
}

template <Process P>
constexpr ProtocolModule describe_module(std::string_view family, const HotLoops* hot_loops = nullptr) {
  ProtocolModule described;
  described.table = &TableOf<P>::kTable;
  described.family = family;
  described.hot_loops = hot_loops;
  described.configure = [](const ConfigSource& source) { return erase_config<P>(configure<P>(source)); };
  if constexpr (requires(const typename P::Config& config) { config.topology; }) described.takes_topology = true;
  if constexpr (requires { P::kNoModel; }) described.no_model = P::kNoModel;
  if constexpr (store::HasSessionParameters<typename P::Config>)
    described.check_sessions = [](const ErasedConfig& config, const std::string& file) {
      store::check_sessions(typed_config<P>(config), file);
    };
  if constexpr (HasModelMap<P>) add_model_map<P>(described);
  return described;
}

// The module of a protocol that is already loaded.
const ProtocolModule& loaded_module(std::string_view name);

}  // namespace parley::modules
