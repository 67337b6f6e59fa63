// Real nodes drop a message that does not decode, while the checkers pass values on as they are. So that all engines
// agree, sending such a message fails the handler. Limits on size belong to a cluster file, so only nodes apply them.
#pragma once

#include "protocols/core/codec.hpp"

namespace parley {
namespace decodable_detail {

[[noreturn]] void fail_enumerator(reflect::ConstRef value);

struct Inspector : VisitorDefaults<Inspector> {
  std::size_t depth = 0;

  template <class T>
  void scalar(const T& value) {
    if constexpr (std::is_enum_v<T>)
      if (names::kEnumerators<T>.size > 0 && names::enumerator_name(value).empty())
        fail_enumerator(reflect::const_ref(value));
  }
  template <class T>
  void begin_fields() {
    check(++depth <= CodecLimits{}.max_depth, "a message that is sent cannot be decoded: its structs nest too deeply");
  }
  template <class T>
  void end_fields() {
    --depth;
  }
  // A store of strings can be very large.
  template <class T>
  void ordered(const T& container) {
    if constexpr (!requires {
                    requires walk_detail::kIsBlob<typename T::key_type> &&
                        walk_detail::kIsBlob<typename T::mapped_type>;
                  })
      VisitorDefaults::ordered(container);
  }
};

}  // namespace decodable_detail

// An erased message was checked while it had its type.
template <class Message>
void check_decodable(const Message& message) {
  if constexpr (!walk_detail::IsErased<Message>) {
    decodable_detail::Inspector inspector;
    walk(inspector, message);
  }
}

}  // namespace parley
