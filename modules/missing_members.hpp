// Says in one line why a type is no protocol. The compiler's account of the concept Process takes pages.
#pragma once

#include "protocols/core/process.hpp"

namespace parley::modules {

// For protocol_module.cpp.in.
struct NoMember {};
template <class P>
using FinalOrNone =
    std::conditional_t<std::is_final_v<P> && std::is_empty_v<P> && std::is_trivially_copy_assignable_v<P>, P, NoMember>;
template <class P, class Invariants>
struct Shows {
  static constexpr bool kIsPublic = requires { P::kInvariants; };
  static_assert(kIsPublic || std::is_same_v<Invariants, const NoMember>, "Parley: kInvariants must be public");
  using Type = P;
};

template <class P>
constexpr bool has_required_members() {
  using namespace members_detail;
  static_assert(HasConfig<P>, "Parley: Protocol needs a type Config with a field std::uint32_t n");
  static_assert(
      requires { typename P::State; }, "Parley: Protocol needs a type State");
  static_assert(
      requires { typename P::Message; }, "Parley: Protocol needs a type Message");
  static_assert(
      requires { typename P::Output; }, "Parley: Protocol needs a type Output");
  static_assert(
      requires { typename P::Problem; }, "Parley: Protocol needs a type Problem, which is its monitor");
  static_assert(
      requires {
        requires std::semiregular<typename P::State> && std::semiregular<typename P::Message> &&
            std::semiregular<typename P::Output> && std::semiregular<typename P::Problem>;
      },
      "Parley: State, Message, Output and Problem each need a public default constructor and must be copyable, with no "
      "constant or reference as a field");
  static_assert(HasName<P>, "Parley: Protocol needs static constexpr std::string_view kName");
  static_assert(HasOnStart<P>,
                "Parley: Protocol needs static void on_start(const Config&, State&, Context<Protocol>&)");
  static_assert(HasOnMessage<P>,
                "Parley: Protocol needs static void on_message(const Config&, State&, ProcessId, const Message&, "
                "Context<Protocol>&)");
  static_assert(!std::is_final_v<P> || (HasOnTimer<P> && HasInitial<P> && HasValidate<P> && HasProblem<P>),
                "Parley: a Protocol that leaves out on_timer, initial, validate or problem must not be final");
  static_assert(HasOnTimer<P>,
                "Parley: timers need a type Timer and static void on_timer(const Config&, State&, const Timer&, "
                "Context<Protocol>&)");
  static_assert(
      HasApply<P>,
      "Parley: storage needs the types Durable and Record, and a free function void apply(Durable&, const Record&)");
  static_assert(HasInitial<P>, "Parley: Protocol needs static State initial(const Config&, ProcessId, const Durable&)");
  static_assert(HasValidate<P>,
                "Parley: validate must be public: static std::optional<ConfigProblem> validate(const Config&)");
  static_assert(
      requires { requires Monitor<typename P::Problem, typename P::Output>; },
      "Parley: the monitor needs kProperties, observe(ProcessId, const Output&) and broken() const; also witnessed() "
      "const for a sometimes property, and unfulfilled() const for an eventually property");
  static_assert(HasProblem<P>,
                "Parley: Protocol needs static Problem problem(const Config&, const ProcessSet& correct)");
  return true;
}

}  // namespace parley::modules
