// A server erases its data on anybody's word. Code has the enumerators kFine and kGone.
#pragma once

#include "protocols/core/process.hpp"

namespace parley::status {

struct Retention {
  static constexpr std::array kProperties{PropertyInfo{"kept", PropertyKind::kAlways, "no server erases its data"}};
  bool is_erased = false;

  void observe(ProcessId, bool erases) { is_erased |= erases; }
  PropertySet broken() const { return PropertySet::of_if(is_erased, 0); }
  static PropertySet witnessed() { return {}; }
  static PropertySet unfulfilled() { return {}; }
};

template <class Code>
struct Status {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 1;
    Code sent = Code::kFine;
    Code fatal = Code::kGone;
    bool obeys = true;
    bool garbles = false;
  };
  struct State {};
  struct Message {
    Code code = {};
  };
  using Output = bool;
  using Problem = Retention;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Timer = NoTimer;
  static constexpr std::string_view kName = "status";

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config& config, State&, Context<Status>& context) {
    context.broadcast({config.garbles ? Code{77} : config.sent});
  }
  static void on_message(const Config& config, State&, ProcessId, const Message& message, Context<Status>& context) {
    context.emit(config.obeys && message.code == config.fatal);
  }
  static void on_timer(const Config&, State&, const Timer&, Context<Status>&) {}
  static Problem problem(const Config&, const ProcessSet&) { return {}; }
  static std::optional<ConfigProblem> validate(const Config&) { return std::nullopt; }
};

}  // namespace parley::status
