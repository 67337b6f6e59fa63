// p0, which may be Byzantine, sends orders to p1. Each check raises an alarm only for orders that blind edits miss.
#pragma once

#include "parley/protocol.hpp"

namespace parley::orders {

enum class Check : std::uint8_t {
  kWord,
  kConstantWord,
  kMagicNumber,
  kSwitch,
  kAgreement,
  kOverdraft,
  kScaled,
  kTable,
  // These need what the adversary cannot know:
  kPassword,
  kShortTag,
  kShortNonce,
  kNonceWindow,
};

struct Monitor {
  static constexpr std::array kProperties{PropertyInfo{"silence", PropertyKind::kAlways, "nobody raises an alarm"}};
  bool has_alarm = false;

  void observe(ProcessId /*who*/, const bool& is_alarm) { has_alarm |= is_alarm; }
  PropertySet broken() const { return PropertySet::of_if(has_alarm, 0); }
};

struct Order {
  std::string kind;
  std::uint64_t price = 0;
  std::uint64_t fee = 0;
  std::uint64_t total = 0;
  std::uint32_t tag = 0;
};

inline constexpr std::array<std::string_view, 1> kReserved{
    "cancel order",
};

inline constexpr std::array<std::uint64_t, 5> kDeposits{700'001, 123'457, 950'003, 310'007, 640'009};

struct Protocol {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 1;
    Check check = Check::kWord;
    std::uint64_t limit = 700'000;
    std::string password = "swordfish";
    std::uint64_t key = 4'611'686'018'427'387;
  };
  struct State {
    std::uint64_t spent = 0;
    std::uint32_t orders = 0;
    std::uint32_t nonce = 0;
  };
  struct Timer {};
  using Message = std::variant<Order>;
  using Output = bool;
  using Problem = Monitor;
  static constexpr std::string_view kName = "orders";

  static Problem problem(const Config& /*config*/, const ProcessSet& /*correct*/) { return {}; }
  static std::vector<ProcessId> fallible(const Config& /*config*/) { return {ProcessId{0}}; }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    context.emit(false);
    if (context.self().value == 0) {
      context.broadcast(Order{"buy", 1, 2, 3});
      context.broadcast(Order{"buy", 2, 2, 4});
    } else if (config.check >= Check::kShortNonce) {
      state.nonce = static_cast<std::uint32_t>(context.choose(1U << 31));
    } else {
      context.set_timer({}, TickRange{150, 300});  // its draw is no secret
    }
  }

  static void on_timer(const Config& /*config*/, State& /*state*/, const Timer& /*timer*/,
                       Context<Protocol>& /*context*/) {}

  static std::uint32_t tag_of(const Config& config, const Order& order) {
    const std::uint64_t mixed = (config.key ^ order.price) * 0x9e3779b97f4a7c15;
    return static_cast<std::uint32_t>((mixed ^ (mixed >> 29)) * 0xbf58476d1ce4e5b9 >> 32) % 10'000'000;
  }

  // It takes two orders close to the limit, and checks each alone.
  static bool overdraws(const Config& config, State& state, const Order& order) {
    if (state.orders == 2 || order.price > config.limit || order.price + 5 < config.limit) return false;
    ++state.orders;
    state.spent += order.price;
    return state.spent > config.limit;
  }

  static bool is_listed(std::uint32_t tag, State& state) {
    switch (tag) {
      case 4'711:
        return ++state.orders == 0;
      case 98'765:
        return state.spent++ == 7'000'000;
      case 5'551'212:
        return true;
      default:
        return false;
    }
  }

  static bool is_alarming(const Config& config, State& state, const Order& order) {
    switch (config.check) {
      case Check::kWord:
        return order.kind == "refund";
      case Check::kConstantWord:
        return order.kind == kReserved[0];
      case Check::kMagicNumber:
        return order.tag == 0xdeadbeef;
      case Check::kSwitch:
        return is_listed(order.tag, state);
      case Check::kAgreement:
        return order.kind == "refund" && order.price > 70'000 && order.price < 70'009 &&
               order.fee + order.price == order.total;
      case Check::kOverdraft:
        return overdraws(config, state, order);
      case Check::kScaled:
        return order.price * 100 > config.limit && order.price * 100 < config.limit + 300;
      case Check::kTable:
        return order.fee < kDeposits.size() && order.price == kDeposits[order.fee];
      case Check::kPassword:
        return order.kind == config.password || order.price == config.key || order.fee - config.key == 0;
      case Check::kShortTag:
        return order.tag == tag_of(config, order);
      case Check::kShortNonce:
        return order.tag == state.nonce;
      case Check::kNonceWindow:
        return order.tag - state.nonce < 4;
    }
    return false;
  }

  static void on_message(const Config& config, State& state, ProcessId /*from*/, const Message& message,
                         Context<Protocol>& context) {
    if (is_alarming(config, state, std::get<Order>(message))) context.emit(true);
  }
};

}  // namespace parley::orders
