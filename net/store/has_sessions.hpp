// Which protocols have clients that can be asked from outside, and which of their instances do.
#pragma once

#include <concepts>
#include <string>
#include <type_traits>

#include "net/store/check_sessions.hpp"
#include "protocols/consensus/register_settings.hpp"
#include "protocols/core/problems/replicated_log.hpp"
#include "support/error.hpp"

namespace parley::store {

template <class P>
concept HasSessions = std::constructible_from<TimerType<P>, consensus::AskDue> &&
    std::same_as<typename P::Output, problems::ReplicatedLogOutput>;

}  // namespace parley::store
