// What a client waits for, in a protocol with its own outputs and monitor.
#include <gtest/gtest.h>

#include "explain/explanation.hpp"
#include "explain/views/trace_text.hpp"
#include "modules/loaded.hpp"
#include "modules/module.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::explain {
namespace {

struct Opened {};
struct Ordered {
  std::uint32_t dish = 0;
};

// Its servers open, its client orders, and nobody serves.
struct Unserved {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    std::uint32_t clients = 1;
    bool orders = true;
  };
  struct State {
    bool is_started = false;
  };
  using Message = Ordered;
  using Output = std::variant<Opened, Ordered>;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Timer = NoTimer;
  struct Problem {
    static constexpr std::array kProperties{PropertyInfo{"served", PropertyKind::kEventually, "the client is served"}};
    bool is_hungry = false;
    void observe(ProcessId, const Output& output) { is_hungry |= std::holds_alternative<Ordered>(output); }
    static PropertySet broken() { return {}; }
    static PropertySet witnessed() { return {}; }
    PropertySet unfulfilled() const { return is_hungry ? PropertySet::of(0) : PropertySet{}; }
  };
  static constexpr std::string_view kName = "unserved";

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config& config, State& state, Context<Unserved>& context) {
    state.is_started = true;
    if (context.self().value < config.n) return context.emit(Opened{});
    if (config.orders) context.emit(Ordered{7});
  }
  static void on_message(const Config&, State&, ProcessId, const Message&, Context<Unserved>&) {}
  static void on_timer(const Config&, State&, const Timer&, Context<Unserved>&) {}
  static Problem problem(const Config& config, const ProcessSet& correct) {
    return {!config.orders && correct.contains(ProcessId{config.n})};
  }
  static std::optional<ConfigProblem> validate(const Config&) { return std::nullopt; }
};

std::string explained_wait(bool orders) {
  static constexpr modules::ProtocolModule kModule = modules::describe_module<Unserved>("test");
  static const ProtocolEntry& entry = verbs::register_module(kModule);
  world::Trace trace;
  trace.protocol = Unserved::kName;
  trace.engine = "explore";
  trace.experiment = {{"protocol", Unserved::kName}, {"n", 2U}, {"t", 0U}, {"parameters", {{"orders", orders}}}};
  for (std::uint32_t id = 0; id < 3; ++id) trace.steps.emplace_back().process = id;
  entry.complete(experiment::parse_experiment(trace.experiment, "script"), trace, SIZE_MAX);
  std::string all;
  for (const std::string& line : explanation_lines(explain_trace(trace, "served"), "")) all += line + "\n";
  return all;
}

TEST(Waiting, StartsWithTheOutputThatLeavesThePropertyUnfulfilled) {
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "p2 (no timer set) has waited since its output Ordered{dish: 7}",
                      explained_wait(true));
}

TEST(Waiting, AClientDoesNotLackAServersOutput) {
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "p2 (no timer set) is left in State{", explained_wait(false));
}

}  // namespace
}  // namespace parley::explain
