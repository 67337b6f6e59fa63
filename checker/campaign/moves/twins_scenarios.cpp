#include "checker/campaign/moves/twins_scenarios.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>

#include "support/function_ref.hpp"

namespace parley::faults {

namespace {

constexpr std::uint32_t kMostBits = 56;

// The others are numbered without the twin.
ProcessSet side_of(std::uint64_t bits, std::uint32_t twin, std::uint32_t n) {
  ProcessSet side;
  for (std::uint32_t id = 0, bit = 0; id < n; ++id) {
    if (id == twin) continue;
    if (((bits >> bit++) & 1) != 0) side.insert(ProcessId{id});
  }
  return side;
}

// Delivers in order of sending whatever stays within one side.
class Scenes {
 public:
  Scenes(campaign::Execution& run, const TwinsScenario& scenario) : run_(run), world_(run.world), scenario_(scenario) {}

  void play() {
    step(scenario_.twin, [&] { run_.start(scenario_.twin); });
    run_.start_all();
    // A scenario knows nothing of durations, so it cannot be followed where they count.
    while (!run_.model.timed && world_.steps < run_.space().max_steps() && !run_.has_ended()) {
      enqueue();
      if (!advance()) break;
    }
    for (std::size_t index = 0; index < sent_.size(); ++index) {
      const auto& [packet, is_withheld] = sent_[index];
      if (is_withheld && run_.model.loses) {
        run_.lose(packet);
      } else if (is_withheld || index >= next_) {
        world_.held.push_back(packet);
      }
    }
  }

 private:
  struct Sent {
    campaign::Packet packet;
    bool is_withheld = false;
  };

  bool is_between_sides(ProcessId from, ProcessId to) const {
    const auto is_dealt = [&](ProcessId id) { return id.value < run_.space().n && id != scenario_.twin; };
    return scene_ < scenario_.sides.size() && is_dealt(from) && is_dealt(to) &&
           scenario_.sides[scene_].contains(from) != scenario_.sides[scene_].contains(to);
  }

  void enqueue() {
    for (campaign::Packet& packet : world_.in_flight) {
      const bool is_withheld = is_between_sides(ProcessId{packet.from}, ProcessId{packet.to});
      run_.coverage().withheld += is_withheld ? 1U : 0U;
      sent_.push_back({std::move(packet), is_withheld});
    }
    world_.in_flight.clear();
    while (next_ < sent_.size() && sent_[next_].is_withheld) ++next_;
  }

  // A tick is as many steps as there are processes.
  bool advance() {
    world_.now = std::max(world_.now, world_.steps / run_.space().processes * campaign::kTick);
    if (next_ == sent_.size() && run_.next_due() > world_.now) {
      if (world_.timers.empty()) return false;
      ++scene_;
      world_.now = run_.next_due();
    }
    if (run_.next_due() <= world_.now) {
      const std::size_t timer = run_.earliest_timer();
      step(world_.timers[timer].process, [&] { run_.fire(timer); });
      return true;
    }
    if (!world_.timers.empty()) std::ignore = run_.rng.below(1000);  // so that a seed keeps its runs
    const campaign::Packet& packet = sent_[next_++].packet;
    if (run_.must_wait(packet)) {
      world_.held.push_back(packet);
    } else {
      step(ProcessId{packet.to}, [&] { run_.deliver(packet); });
    }
    return true;
  }

  // The twin is told whom each of its copies has to do with.
  void step(ProcessId self, FunctionRef<void()> make) {
    Item dealt;
    if (self == scenario_.twin) {
      dealt.choices = deal_of(scenario_, scene_, run_.space().n);
      dealt.jitter = run_.rng.next();
      run_.controls.script = &dealt;
    }
    make();
    run_.controls.script = nullptr;
  }

  campaign::Execution& run_;
  campaign::Snapshot& world_;
  const TwinsScenario& scenario_;
  std::vector<Sent> sent_;
  std::size_t next_ = 0;  // in `sent_`
  std::size_t scene_ = 0;
};

}  // namespace

std::uint64_t TwinsScenarios::count() const {
  const std::uint32_t bits = std::min((space_.n - 1) * space_.options.twins_scenes, kMostBits);
  return (std::uint64_t{1} << bits) * std::min(space_.n, 64U);
}

TwinsScenario TwinsScenarios::choose(std::uint64_t run) const {
  const std::uint64_t all = count();
  const std::uint64_t runs = std::max<std::uint64_t>(space_.options.runs, 1);
  std::uint64_t distance = runs >= all ? 1 : all / runs;
  while (std::gcd(distance, all) != 1) ++distance;  // else some processes would never be the twin
  const std::uint64_t number = run % all * distance % all;
  auto twin = static_cast<std::uint32_t>(number % space_.n);
  if (!space_.stake.empty() && space_.stake[twin] > space_.options.faulty)
    twin = static_cast<std::uint32_t>(std::ranges::min_element(space_.stake) - space_.stake.begin());
  std::uint64_t bits = number / space_.n;
  TwinsScenario scenario{ProcessId{twin}};
  for (std::uint32_t scene = 0; scene < space_.options.twins_scenes; ++scene) {
    scenario.sides.push_back(side_of(bits, twin, space_.n));
    bits >>= std::min(space_.n - 1, 63U);
  }
  return scenario;
}

std::vector<std::uint64_t> deal_of(const TwinsScenario& scenario, std::size_t scene, std::uint32_t n) {
  std::vector<std::uint64_t> choices;
  for (std::uint32_t id = 0; id < n; ++id)
    if (scenario.twin != ProcessId{id})
      choices.push_back(scene < scenario.sides.size() && scenario.sides[scene].contains(ProcessId{id}) ? 1 : 0);
  return choices;
}

void follow_scenario(campaign::Execution& run, const TwinsScenario& scenario) {
  const SecondFace face = run.space().second_face ? SecondFace::kConfig : SecondFace::kRename;
  campaign::Setup setup;
  setup.plan.byzantine.push_back({scenario.twin, {Twins{0, face}}});
  run.reset(std::move(setup));
  Scenes(run, scenario).play();
}

}  // namespace parley::faults
