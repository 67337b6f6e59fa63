// Which messages of a search had an effect on their receivers.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <set>

namespace parley::explore {

struct AcceptedMessage {
  std::uint32_t from = 0;
  std::size_t kind = 0;  // its alternative of Message
  std::uint32_t to = 0;

  friend auto operator<=>(const AcceptedMessage&, const AcceptedMessage&) = default;
};

using AcceptedMessages = std::set<AcceptedMessage>;

}  // namespace parley::explore
