// A protocol whose handlers a test gives as plain functions, so that all tests of this folder compile one table.
#pragma once

#include <gtest/gtest.h>
#include <set>

#include "checker/campaign/run_campaign.hpp"

namespace parley::faults::toy {

struct Note {
  std::uint64_t topic = 0;
  std::uint64_t value = 0;
};
struct Wait {
  std::uint32_t id = 0;
};
struct Disk {
  std::uint64_t value = 0;
};
inline void apply(Disk& disk, const Disk& next) {
  disk = next;
}
struct State {
  std::uint64_t count = 0;
  std::uint64_t stored = 0;
  std::set<std::pair<std::uint64_t, std::uint64_t>> seen;
};
enum class Says : std::uint8_t { kDone, kBad };

struct Verdicts {
  static constexpr std::array kProperties{PropertyInfo{"good", PropertyKind::kAlways, "nobody says kBad"},
                                          PropertyInfo{"done", PropertyKind::kEventually, "everybody says kDone"}};
  ProcessSet waiting;
  PropertySet violations = {};

  void observe(ProcessId who, Says says) { says == Says::kDone ? waiting.erase(who) : violations.insert(0); }
  PropertySet broken() const { return violations; }
  static PropertySet witnessed() { return {}; }
  PropertySet unfulfilled() const { return PropertySet::of_if(!waiting.empty(), 1); }
};

struct Toy;
struct Step {
  State& state;
  Context<Toy>& context;
  std::uint64_t size;
};

struct Toy {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    std::uint64_t size = 0;     // its meaning is the test's
    std::uint32_t awaited = 0;  // so many of the first processes must be done
    bool live_with_quorum = false;
    void (*start)(Step) = nullptr;
    void (*receive)(Step, ProcessId, Note) = nullptr;
    void (*time_out)(Step, Wait) = nullptr;
  };
  using State = toy::State;
  using Message = Note;
  using Timer = Wait;
  using Durable = Disk;
  using Record = Disk;
  using Output = Says;
  using Problem = Verdicts;

  static constexpr std::string_view kName = "toy";

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Disk& disk) { return {0, disk.value, {}}; }
  static void on_start(const Config& config, State& state, Context<Toy>& context) {
    config.start({state, context, config.size});
  }
  static void on_message(const Config& config, State& state, ProcessId from, const Note& note, Context<Toy>& context) {
    if (config.receive != nullptr) config.receive({state, context, config.size}, from, note);
  }
  static void on_timer(const Config& config, State& state, const Wait& timer, Context<Toy>& context) {
    config.time_out({state, context, config.size}, timer);
  }
  static bool live_with_quorum(const Config& config) { return config.live_with_quorum; }
  static std::optional<ConfigProblem> validate(const Config& /*config*/) { return std::nullopt; }
  static Problem problem(const Config& config, ProcessSet correct) {
    for (std::uint32_t id = config.awaited; id < config.n; ++id) correct.erase(ProcessId{id});
    return {std::move(correct)};
  }
};

inline CampaignOptions runs_of(std::uint64_t runs) {
  CampaignOptions options;
  options.runs = runs;
  return options;
}

// The violated property, or nothing.
inline std::string violated(const CampaignOptions& options, const Toy::Config& config) {
  const CampaignResult result = run_campaign<Toy>(options, config);
  return result.finding ? result.finding->property : "";
}

inline bool has_note(const Finding& finding, std::string_view part) {
  return std::ranges::any_of(finding.notes, [&](const std::string& note) { return note.find(part) != note.npos; });
}

}  // namespace parley::faults::toy
