// A non-owning reference to a callable, for callbacks across a compiled boundary. Unlike std::function it never
// allocates and instantiates one small function per use.
#pragma once

#include <utility>

namespace parley {

template <class Signature>
class FunctionRef;

template <class Result, class... Arguments>
class FunctionRef<Result(Arguments...)> {
 public:
  // `callable` must outlive this reference.
  template <class Callable>
  FunctionRef(const Callable& callable)  // NOLINT(google-explicit-constructor): callers pass lambdas
                                         // NOLINTNEXTLINE(performance-unnecessary-value-param): forwarded
      : callable_(&callable), call_([](const void* target, Arguments... arguments) -> Result {
          return (*static_cast<const Callable*>(target))(std::forward<Arguments>(arguments)...);
        }) {}

  Result operator()(Arguments... arguments) const { return call_(callable_, std::forward<Arguments>(arguments)...); }

 private:
  const void* callable_;
  Result (*call_)(const void*, Arguments...);
};

}  // namespace parley
