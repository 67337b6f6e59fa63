#include "verbs/test/stepped_world.hpp"

#include <mutex>
#include <set>

#include "checker/explore/schedules/forger.hpp"
#include "checker/scenario/declarations.hpp"
#include "checker/scenario/player.hpp"
#include "checker/scenario/values.hpp"
#include "modules/instance.hpp"
#include "modules/loaded.hpp"
#include "modules/system_calls.hpp"
#include "support/contain.hpp"
#include "support/json_text.hpp"
#include "verbs/attack/attack_summary.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/test/load.hpp"

namespace parley {
namespace {

// A handler that asks for more choices than this is drawing in an endless loop.
constexpr std::size_t kLongestTape = std::size_t{1} << 24;

bool ends_in_crash(const faults::campaign::RunLog& log) {
  return log.items.back().kind == world::EventKind::kCrash;
}

scenario::Step scenario_step_of(const WorldStep& step) {
  using scenario::Action;
  constexpr std::array<Action, WorldStep::kKinds> kActions{Action::kDeliver,  Action::kFire,    Action::kSend,
                                                           Action::kCrash,    Action::kRestart, Action::kDrop,
                                                           Action::kDuplicate};
  scenario::Step line{.action = kActions.at(static_cast<std::size_t>(step.kind)), .to = {step.process.value}};
  if (step.runs_handler()) line.choices = step.choices;
  if (step.runs_handler() && step.crashes) line.cut = 1;
  if (!step.value) return line;
  const bool is_timer = step.kind == WorldStep::Kind::kFire;
  line.term = is_timer ? scenario::term_of(step.value->ref()) : scenario::message_term(step.value->ref());
  if (!is_timer) line.from = {step.from.value};
  return line;
}

}  // namespace

struct SteppedWorld::Moment {
  faults::campaign::Snapshot world;
  scenario::Traffic traffic;
  Rng rng{0};
  std::vector<std::pair<ProcessId, Erased::Output>> outputs;
  std::vector<std::shared_ptr<const scenario::Step>> history;
  std::string violation;
};

// What the copies of a world share. They take turns on its one execution.
class SteppedWorld::Stage {
 public:
  Stage(const modules::ProtocolModule& protocol, const std::string& experiment, const ProcessSet& byzantine)
      : loaded_(load(protocol, experiment, byzantine)),
        instance_(faults::instances_of(verbs::attack_options(loaded_.experiment, {}),
                                       modules::honest_config<Erased>(loaded_.experiment))
                      .front()),
        model(faults::campaign::fault_model_of(instance_.space)),
        byzantine_(byzantine) {
    scenario::check_scenario(loaded_.scenario, instance_, {});
  }

  std::shared_ptr<const Moment> first_moment() {
    auto first = std::make_shared<Moment>();
    first->rng = Rng(instance_.space.options.seed);
    run(*first, [&](faults::campaign::Execution& execution) {
      first->traffic = std::move(scenario::Player(execution, loaded_.scenario, {}).traffic);
    });
    return first;
  }

  // Null if the step is not possible. Choices beyond the step's own are drawn from `seed`.
  std::shared_ptr<const Moment> after(const Moment& before, scenario::Step step,
                                      std::optional<std::uint64_t> seed = {}) {
    if (!before.violation.empty()) return nullptr;
    Rng rng(seed.value_or(0));
    // How many a handler asks for shows only when it runs. If that was more, it runs again on a longer tape.
    constexpr std::size_t kFirstTape = 64;
    for (std::size_t length = kFirstTape;;) {
      while (seed && step.choices.size() < length) step.choices.push_back(rng.next());
      auto next = std::make_shared<Moment>(before);
      const std::optional<faults::campaign::RunLog> log = play(before, step, *next);
      if (!log) return nullptr;
      // In a timed run, what was due comes before the step. The crash of a cut comes after it.
      const std::size_t own = step.cut != 0 && log->items.size() > 1 && ends_in_crash(*log) ? 2 : 1;
      if (!step.choices.empty() && (seed ? log->items.size() >= own : log->items.size() == own)) {
        const std::vector<std::uint64_t>& asked = log->items[log->items.size() - own].choices;
        length = 2 * asked.size();
        if (seed && asked.size() > step.choices.size() && length <= kLongestTape) continue;
        step.choices = asked;  // for the scenario, reduced to their bounds
      }
      next->history.push_back(std::make_shared<scenario::Step>(std::move(step)));
      return next;
    }
  }

  void check_line(const scenario::Step& step) const {
    scenario::Scenario whole = loaded_.scenario;
    whole.steps.push_back(step);
    if (step.is_declaration() || step.is_expectation() || step.action == scenario::Action::kStop)
      whole.refuse(step, "expected a step other than stop");
    scenario::check_scenario(whole, instance_, {});
  }

  std::size_t send_groups() const { return 2 * (is_variant() ? message_type().parts.size() : 1); }

  // They are built from the parts of all messages so far, as for a bounded exploration. Each type has two groups.
  // The second has spoiled certificates and more numbers, which would make valid messages rare in the first.
  explore::schedules::Forger::Encodings forgeries(const Moment& now, std::size_t group) const {
    if (byzantine_.empty() || group >= send_groups()) return {};
    const ErasedConfig& config = instance_.config;
    Domain domain{.processes = instance_.space.processes, .signers = byzantine_, .known = {}};
    const bool is_wider = group % 2 == 1;
    // A message may name its sender by a plain number, as one of Protobuf must.
    byzantine_.for_each([&](ProcessId id) {
      if (is_wider && id.value > 1) domain.values.push_back(id.value);
    });
    explore::schedules::Forger forger(domain, config.n,
                                      static_cast<std::uint32_t>(std::min<std::uint64_t>(config.t, INT32_MAX)),
                                      !server_weights(config).empty());
    if (is_wider) forger.spoil_certificates();
    for (const scenario::Letters* letters : {&now.traffic.delivered, &now.traffic.lost, &now.traffic.in_flight})
      for (const scenario::Letter& letter : *letters) forger.see(letter.packet.payload->message.ref());
    if (is_variant()) return forger.alternative(message_type(), group / 2);
    return forger.values(message_type());
  }

  std::vector<WorldStep> sends_of(const Moment& now, const explore::schedules::Forger::Encodings& messages) const {
    std::vector<WorldStep> steps;
    for (const Bytes& bytes : messages) {
      const auto message = std::make_shared<Erased::Message>(Erased::Message::default_of(instance_.config.table()));
      reflect::assign_bytes(message->ref(), bytes);
      byzantine_.for_each([&](ProcessId from) {
        for (ProcessId to; to.value < now.world.locals.size(); ++to.value)
          if (now.world.locals[to.value].up) steps.push_back({WorldStep::Kind::kSend, to, from, message});
      });
    }
    return steps;
  }

  std::string text_of(const Moment& now) const {
    scenario::Scenario whole{"", verbs::settings_for(loaded_.experiment.document, instance_.space.options.network)};
    whole.steps.insert(whole.steps.end(), loaded_.scenario.steps.begin(), loaded_.scenario.steps.end());
    for (const auto& step : now.history) whole.steps.push_back(*step);
    if (!now.violation.empty())
      whole.steps.push_back({.action = scenario::Action::kExpectProperty, .text = now.violation});
    return scenario::format_scenario(whole);
  }

  bool is_byzantine(ProcessId process) const { return byzantine_.contains(process); }

 private:
  static verbs::LoadedScenario load(const modules::ProtocolModule& protocol, const std::string& experiment,
                                    const ProcessSet& byzantine) {
    modules::lend_system_to(protocol.table->facts.name);
    verbs::register_module(protocol);
    scenario::Scenario declared{"the world", {}};
    if (!byzantine.empty())
      declared.steps.push_back({.action = scenario::Action::kByzantine, .to = scenario::list_of(byzantine)});
    const std::string name = "protocol=" + std::string(protocol.table->facts.name);
    const bool is_text = experiment.find('{') == experiment.find_first_not_of(" \t\r\n");
    return verbs::load_scenario(std::move(declared),
                                is_text ? support::parse_json(experiment, "the experiment")
                                        : experiment::read_experiment(experiment, {name}).document,
                                {name});
  }

  const reflect::Type& message_type() const { return *instance_.config.table().values[value_slot::kMessage].type; }
  bool is_variant() const { return message_type().kind == reflect::Kind::kVariant; }

  // `next` is a copy of `before`. None if the step is not possible.
  std::optional<faults::campaign::RunLog> play(const Moment& before, const scenario::Step& step, Moment& next) {
    scenario::Obstacle obstacle;
    faults::campaign::RunLog log = run(next, [&](faults::campaign::Execution& execution) {
      // With a step that starts somebody, the player starts nobody.
      scenario::Scenario declared = loaded_.scenario;
      declared.steps.push_back({.action = scenario::Action::kStart});
      scenario::Player player(execution, declared, {});
      execution.restore(before.world);
      player.traffic = std::move(next.traffic);
      obstacle = player.play(step);
      next.traffic = std::move(player.traffic);
    });
    if (!obstacle.empty()) return std::nullopt;
    return log;
  }

  // Lets `work` move the execution, and keeps the result in `moment`.
  faults::campaign::RunLog run(Moment& moment, FunctionRef<void(faults::campaign::Execution&)> work) {
    const std::lock_guard lock(mutex_);
    if (!execution_)
      execution_ = std::make_unique<faults::campaign::Execution>(instance_.config, instance_.space, instance_.judged);
    faults::campaign::RunLog log;
    execution_->observe(
        {.log = &log, .inspection = faults::campaign::Inspection::kEveryStep, .outputs = &moment.outputs});
    execution_->rng = moment.rng;
    if (const std::optional<Failure> failure = contain([&] { work(*execution_); }, execution_->world.steps)) {
      if (moment.world.locals.empty()) throw EnvironmentError("in its first steps, the protocol " + failure->text);
      if (!log.items.empty()) execution_->record_choices();
      discard(execution_, *failure);
      moment.violation = kHandlersReturn.name;
      return log;
    }
    moment.world = execution_->world;
    moment.rng = execution_->rng;
    const std::span<const PropertyInfo> properties = instance_.config.table().facts.properties;
    for (std::size_t index = properties.size(); index-- > 0;)
      if (execution_->broken().contains(index)) moment.violation = properties[index].name;
    return log;
  }

  verbs::LoadedScenario loaded_;
  faults::CampaignInstance instance_;

 public:
  const faults::campaign::FaultModel model;

 private:
  ProcessSet byzantine_;
  std::mutex mutex_;
  std::unique_ptr<faults::campaign::Execution> execution_;
};

std::string WorldStep::text() const {
  return scenario::format_step(scenario_step_of(*this));
}

std::ostream& operator<<(std::ostream& out, const WorldStep& step) {
  return out << step.text();
}

SteppedWorld::SteppedWorld(const modules::ProtocolModule& protocol, const std::string& experiment,
                           const ProcessSet& byzantine)
    : stage_(std::make_shared<Stage>(protocol, experiment, byzantine)), now_(stage_->first_moment()) {}

std::vector<WorldStep> SteppedWorld::steps() const {
  std::vector<WorldStep> all;
  for (std::size_t kind = 0; kind < WorldStep::kKinds; ++kind)
    std::ranges::move(steps(static_cast<WorldStep::Kind>(kind)), std::back_inserter(all));
  return all;
}

std::vector<WorldStep> SteppedWorld::steps(WorldStep::Kind kind) const {
  using Kind = WorldStep::Kind;
  if (!violation().empty()) return {};
  if (kind == Kind::kSend) {
    explore::schedules::Forger::Encodings messages;
    for (std::size_t group = 0; group < send_groups(); ++group) messages.merge(stage_->forgeries(*now_, group));
    return stage_->sends_of(*now_, messages);
  }
  const faults::campaign::FaultModel& model = stage_->model;
  std::vector<WorldStep> found;
  std::set<std::tuple<std::uint32_t, std::uint32_t, Hash128>> listed;
  for (const scenario::Letter& letter : kind == Kind::kDuplicate ? now_->traffic.delivered : now_->traffic.in_flight) {
    const faults::campaign::Packet& packet = letter.packet;
    const bool arrives =
        is_up({packet.to}) && (kind == Kind::kDeliver || (kind == Kind::kDuplicate && model.duplicates));
    const bool is_lost = kind == Kind::kDrop && !stage_->is_byzantine({packet.to}) &&
                         (model.loses || (!is_up({packet.to}) && !model.timed));
    if ((arrives || is_lost) && listed.emplace(packet.from, packet.to, hash128(packet.payload->message)).second)
      found.push_back({kind, {packet.to}, {packet.from}, {packet.payload, &packet.payload->message}});
  }
  for (const faults::campaign::ArmedTimer& armed : now_->world.timers)
    if (const auto* own = std::get_if<faults::FaceTimer<Erased>>(&armed.timer); own != nullptr && kind == Kind::kFire)
      found.push_back({kind, armed.process, {}, std::make_shared<Erased::Timer>(own->timer)});
  for (ProcessId id; id.value < size(); ++id.value)
    if ((kind == Kind::kCrash && is_up(id) && may_crash(id)) ||
        (kind == Kind::kRestart && !is_up(id) && !stage_->is_byzantine(id)))
      found.push_back({kind, id});
  // Only the player knows what order and time allow.
  if (model.fifo || model.timed)
    std::erase_if(found, [&](const WorldStep& step) { return !SteppedWorld(*this).apply(step); });
  return found;
}

std::size_t SteppedWorld::send_groups() const {
  return stage_->send_groups();
}

std::vector<WorldStep> SteppedWorld::sends(std::size_t group) const {
  if (!violation().empty()) return {};
  return stage_->sends_of(*now_, stage_->forgeries(*now_, group));
}

bool SteppedWorld::needs_delays() const {
  const auto has_read = [](const faults::campaign::Activity& activity) { return activity.clock_readings > 0; };
  return !stage_->model.timed && std::ranges::any_of(now_->world.activity, has_read);
}

bool SteppedWorld::may_crash(ProcessId process) const {
  return now_->world.restarts < stage_->model.restarts && !stage_->is_byzantine(process);
}

bool SteppedWorld::apply(const WorldStep& step) {
  const bool crashes = step.kind == WorldStep::Kind::kCrash || (step.crashes && step.runs_handler());
  if (step.process.value >= size() || stage_->is_byzantine(step.process) || (crashes && !may_crash(step.process)) ||
      (step.kind == WorldStep::Kind::kSend && !stage_->is_byzantine(step.from)) ||
      (step.kind == WorldStep::Kind::kDuplicate && !stage_->model.duplicates))
    return false;
  std::shared_ptr<const Moment> next = now_;
  if (step.delay > 0) {
    const auto wait = std::min(step.delay, faults::campaign::kLongestWait) * faults::campaign::kTick;
    const auto until = std::min(now_->world.now + wait, faults::campaign::kLastTime);
    next = stage_->after(*now_, {.action = scenario::Action::kAt, .time = until});
  }
  // In a timed run, what was due meanwhile may have violated a property.
  if (next && (next == now_ || next->violation.empty()))
    next = stage_->after(*next, scenario_step_of(step), step.runs_handler() ? step.seed : std::nullopt);
  if (next) now_ = next;
  return next != nullptr;
}

bool SteppedWorld::apply(const std::string& line) {
  SteppedWorld moved = *this;
  for (const scenario::Step& step : scenario::parse_scenario(line, "the step").steps) {
    stage_->check_line(step);
    moved.now_ = stage_->after(*moved.now_, step);
    if (!moved.now_ || moved.now_->world.restarts > stage_->model.restarts) return false;
  }
  now_ = moved.now_;
  return true;
}

const std::string& SteppedWorld::violation() const {
  return now_->violation;
}

std::string SteppedWorld::scenario() const {
  return stage_->text_of(*now_);
}

std::uint32_t SteppedWorld::size() const {
  return static_cast<std::uint32_t>(now_->world.locals.size());
}

bool SteppedWorld::is_up(ProcessId process) const {
  return now_->world.locals.at(process.value).up;
}

const reflect::Value& SteppedWorld::erased_state(ProcessId process) const {
  return now_->world.locals.at(process.value).state.honest;
}

const reflect::Value& SteppedWorld::erased_durable(ProcessId process) const {
  return now_->world.locals.at(process.value).durable;
}

const std::vector<std::pair<ProcessId, Erased::Output>>& SteppedWorld::erased_outputs() const {
  return now_->outputs;
}

}  // namespace parley
