#include "targets/protocol/proofs/compiled_handlers.hpp"

#include <dlfcn.h>

#include "checker/derive/cpp/integers.hpp"
#include "checker/derive/cpp/lockstep.hpp"
#include "modules/compiled/compile.hpp"
#include "modules/installation.hpp"
#include "modules/instance.hpp"
#include "modules/loaded.hpp"
#include "modules/probes.hpp"
#include "modules/sanitizer.hpp"
#include "support/contain.hpp"
#include "targets/protocol/proofs/symbolic_build.hpp"

namespace parley::targets {
namespace {

// The largest t at which the two builds are compared. A walk's length grows with n.
constexpr std::uint32_t kLargestCompared = 8;

// None if validate() refuses that size, be it by a failure.
std::optional<ErasedConfig> config_at(const modules::ProtocolModule& module, const Experiment& experiment,
                                      std::uint32_t n, std::uint32_t t) {
  const auto read = [&](const experiment::ParameterType& type, void* config) {
    experiment::parameters_detail::read_object(experiment.parameters(), type, config, true);
  };
  ErasedConfig config = module.configure({n, t, experiment.network.topology, read});
  constexpr std::uint32_t kWithinOneStep = 0;
  bool is_valid = false;
  contain([&] { is_valid = !Erased::validate(config); }, kWithinOneStep);
  return is_valid ? std::optional(std::move(config)) : std::nullopt;
}

// The greatest r such that validate() accepts no n <= r * t, at these t. The scope names it. With the last t, every n
// has the processes that the parameters name.
std::int64_t resilience_of(const modules::ProtocolModule& module, const Experiment& experiment) {
  constexpr std::uint32_t kMostResilience = 10;
  constexpr std::uint32_t kLargestTried = 1000;  // each of up to ten times as many sizes is configured
  std::optional<std::uint32_t> least;
  for (const std::uint32_t t : {1U, 2U, 3U, 10U, std::min(experiment.n, kLargestTried)})
    for (std::uint32_t n = t + 1; n <= least.value_or(kMostResilience) * t + 1; ++n) {
      if (!config_at(module, experiment, n, t)) continue;
      least = (n - 1) / t;
      break;
    }
  return least.value_or(1);
}

// For each t, the three least n give every remainder of a division by 2 or 3, and a fourth lies far from the bound.
std::vector<ErasedConfig> compared_instances(const modules::ProtocolModule& module, const Experiment& experiment,
                                             const derive::cpp::Code& code) {
  const auto least_n = [&](std::uint32_t t) {
    const std::int64_t last_name = code.names.empty() ? 0 : *code.names.rbegin();
    return static_cast<std::uint32_t>(std::max(std::max<std::int64_t>(code.resilience, 1) * t, last_name) + 1);
  };
  std::vector<ErasedConfig> instances;
  for (std::uint32_t t = 1; t <= kLargestCompared; ++t)
    for (const std::uint32_t n : {least_n(t), least_n(t) + 1, least_n(t) + 2, 2 * least_n(t)})
      if (auto config = config_at(module, experiment, n, t)) instances.push_back(*std::move(config));
  if (experiment.t >= 1 && experiment.n >= least_n(static_cast<std::uint32_t>(experiment.t)))
    instances.push_back(modules::honest_config<Erased>(experiment));
  if (instances.empty())
    throw code.places->obstacle_at(code.places->of_word("validate"),
                                   "validate refuses each small size at which the two builds would be compared; give "
                                   "the experiment an n and a t >= 1 that it accepts");
  return instances;
}

// The few runs that follow a derivation are not worth a third build. The explanation of a finding is.
class WithoutProbe {
 public:
  WithoutProbe(const ProtocolTable& table, std::filesystem::path folder) : table_(table), folder_(std::move(folder)) {
    modules::offer_probe(table_, [] { return std::filesystem::path(); });
  }
  ~WithoutProbe() {
    modules::offer_probe(table_, [folder = folder_] {
      return modules::probe_of_source(folder, {.sanitize = modules::is_sanitizing()});
    });
  }
  WithoutProbe(const WithoutProbe&) = delete;
  WithoutProbe& operator=(const WithoutProbe&) = delete;

 private:
  const ProtocolTable& table_;
  std::filesystem::path folder_;
};

class CompiledHandlers final : public derive::Handlers {
 public:
  CompiledHandlers(const std::filesystem::path& folder, const Experiment& experiment, const std::atomic<bool>* stop)
      : experiment_(experiment),
        folder_(modules::read_source_folder(folder, modules::installation().includes)),
        places_(folder_),
        without_probe_(*modules::loaded_module(experiment.protocol).table, folder) {
    try {
      const modules::ProtocolModule& module = modules::loaded_module(experiment.protocol);
      const ErasedConfig config = modules::honest_config<Erased>(experiment);
      require_equal_servers(module, config);
      const auto& values = module.table->values;
      derive::cpp::require_plain_values(*values[value_slot::kMessage].type, *values[value_slot::kTimer].type,
                                        *values[value_slot::kOutput].type, places_);
      load(experiment);
      code_.stop = stop;
      code_.facts = &module.table->facts;
      code_.resilience = resilience_of(module, experiment);
      named_processes(config).for_each([&](ProcessId id) { code_.names.insert(static_cast<derive::Who>(id.value)); });
      std::set<std::int64_t> integers{0, 1};
      if (const std::vector<std::uint64_t>& given = experiment.explore.values; !given.empty())
        integers = {given.begin(), given.end()};
      machine_.emplace(code_, derive::cpp::integers_to_cover(code_, std::move(integers)));
    } catch (const derive::NotDerivable& obstacle) {
      obstacle_ = obstacle.what();
    }
  }

  void begin() override {
    if (!machine_) throw derive::NotDerivable(obstacle_);
    machine_->begin();
  }
  const derive::Vocabulary& vocabulary() const override { return machine_ ? machine_->vocabulary() : no_words_; }
  std::vector<derive::Path> paths(derive::Who name, derive::Item control, const derive::Record& own,
                                  const std::vector<derive::Input>& inputs, derive::Feasibility is_feasible) override {
    return machine_->paths(name, control, own, inputs, is_feasible);
  }
  void test_contract() override {
    derive::cpp::Code code = code_;
    code.stop = nullptr;  // it is brief, and a proof stands although another property has used up the time
    derive::cpp::require_equal_builds(
        code, {std::from_range, machine_->integers()},
        compared_instances(modules::loaded_module(experiment_.protocol), experiment_, code_));
  }

 private:
  void require_equal_servers(const modules::ProtocolModule& module, const ErasedConfig& config) {
    if (module.takes_topology || config.clients > 0 || !config.erased_stake.empty())
      throw places_.obstacle_at(places_.of_word("Config"),
                                "stake, topologies and clients are not followed; prove a version with n equal servers");
    if (module.table->fallible != nullptr)
      throw places_.obstacle_at(places_.of_word("fallible"), "a proof lets any t processes fail; leave out fallible");
  }

  // It stays loaded until the program ends, as modules do.
  void load(const Experiment& experiment) {
    places_.build = symbolic_build_of(folder_, places_);
    if (modules::has_user_source_changed())
      throw InputError(folder_.root.string(), "", "the files keep changing while they are compiled");
    void* handle = dlopen(places_.build.c_str(), RTLD_NOW | RTLD_LOCAL);
    if (handle == nullptr)  // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc keeps the message per thread
      throw EnvironmentError("cannot load the symbolic build: " + std::string(dlerror()));
    code_.exported = static_cast<const derive::cpp::Export*>(dlsym(handle, "parley_symbolic"));
    const auto* type =
        static_cast<const experiment::ParameterType* const*>(dlsym(handle, "parley_symbolic_parameters"));
    const auto* has_lookups = static_cast<const bool*>(dlsym(handle, "parley_symbolic_has_lookups"));
    check(code_.exported != nullptr && type != nullptr && has_lookups != nullptr, "a symbolic build has its exports");
    code_.has_lookups = *has_lookups;
    code_.read_parameters = [&experiment, type](void* config) {
      experiment::parameters_detail::read_object(experiment.parameters(), **type, config, true);
    };
    code_.places = &places_;
    const derive::cpp::Export& exported = *code_.exported;
    derive::cpp::require_plain_values(*exported.message->type, *exported.timer->type, *exported.output->type, places_);
  }

  const Experiment& experiment_;
  modules::SourceFolder folder_;
  SourcePlaces places_;
  WithoutProbe without_probe_;
  derive::cpp::Code code_;
  std::optional<derive::cpp::Machine> machine_;
  std::string obstacle_;  // why there is no machine
  derive::Vocabulary no_words_;
};

}  // namespace

std::unique_ptr<derive::Handlers> compiled_handlers(const std::filesystem::path& folder, const Experiment& experiment,
                                                    const std::atomic<bool>* stop) {
  return std::make_unique<CompiledHandlers>(folder, experiment, stop);
}

world::Scope scope_of_compiled_handlers(const Experiment& experiment) {
  world::Scope scope;
  scope.limit("overflow", true, "n up to a million, where no Count overflows");
  scope.limit("builds", true, "that the symbolic build equals the ordinary one is only tested, by random steps");
  scope.limit("apply", modules::loaded_module(experiment.protocol).table->facts.has_records,
              "apply is not followed, so a failure in it may be missed");
  return scope;
}

}  // namespace parley::targets
