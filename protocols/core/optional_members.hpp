// What a protocol may leave out, and what it then gets. Engines reach these members only through this header.
#pragma once

#include <type_traits>

namespace parley {

// For protocols that keep nothing across a crash, or set no timer.
struct NoDurable {};
struct NoRecord {};
inline void apply(NoDurable&, const NoRecord&) {}
struct NoTimer {};

namespace members_detail {

template <class P>
std::type_identity<typename P::Timer> timer(int);
template <class P>
std::type_identity<NoTimer> timer(long);
template <class P>
std::type_identity<typename P::Durable> durable(int);
template <class P>
std::type_identity<NoDurable> durable(long);
template <class P>
std::type_identity<typename P::Record> record(int);
template <class P>
std::type_identity<NoRecord> record(long);

template <class P>
struct Types {
  using Timer = typename decltype(timer<P>(0))::type;
  using Durable = typename decltype(durable<P>(0))::type;
  using Record = typename decltype(record<P>(0))::type;
};

// A name that P has too is ambiguous in Probe<P>. So a member that is private or has the wrong arguments is an error,
// and is never taken for one that was left out.
struct Names {
  int on_timer, initial, validate, problem;
  static constexpr int kInvariants = 0;
};
template <class P>
struct Probe : P, Names {};
template <class P>
requires std::is_final_v<P>
struct Probe<P> {
};

template <class P>
concept OmitsOnTimer = requires {
  &Probe<P>::on_timer;
};
template <class P>
concept OmitsInitial = requires {
  &Probe<P>::initial;
};
template <class P>
concept OmitsValidate = requires {
  &Probe<P>::validate;
};
template <class P>
concept OmitsProblem = requires {
  &Probe<P>::problem;
};
template <class P>
concept OmitsInvariants = requires {
  &Probe<P>::kInvariants;
};

}  // namespace members_detail

template <class P>
using TimerType = typename members_detail::Types<P>::Timer;
template <class P>
using DurableType = typename members_detail::Types<P>::Durable;
template <class P>
using RecordType = typename members_detail::Types<P>::Record;

}  // namespace parley
