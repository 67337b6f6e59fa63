// The timer with which a store's client waits to be asked (register_settings.hpp).
#pragma once

#include "protocols/consensus/register_settings.hpp"
#include "protocols/core/erased.hpp"

namespace parley::store {

template <Process P, class Config>
TimerType<P> ask_due([[maybe_unused]] const Config& config) {
  if constexpr (ErasedProcess<P>) {
    auto timer = default_value<TimerType<P>>(config);
    const reflect::Type& type = *timer.ops().type;
    for (std::size_t index = 0; type.kind == reflect::Kind::kVariant && index < type.parts.size(); ++index)
      if (type.parts[index]->name == names::type_name<consensus::AskDue>()) type.reset(timer.data(), index);
    return timer;
  } else {
    return consensus::AskDue{};
  }
}

}  // namespace parley::store
