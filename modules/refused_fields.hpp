// Makes the compiler name every refused field of a protocol. The field walk itself refuses each type only once.
// Compiled only after a build has failed (modules/compiled/diagnostics.hpp).
#pragma once

#include "protocols/core/process.hpp"

namespace parley::modules {

template <walk_detail::FieldName kRefusedField, class Owner, class T>
constexpr void name_refused_field() {
  static_assert(std::is_void_v<T>, "Parley: its type is refused");
}

struct RefusedFieldNamer : VisitorDefaults<RefusedFieldNamer> {
  template <class Owner, std::size_t kIndex>
  void field() {
    using T = std::remove_const_t<walk_detail::FieldType<Owner, kIndex>>;
    if constexpr (walk_detail::is_refused<T>() && !(std::is_empty_v<T> && std::is_aggregate_v<T>))
      name_refused_field<walk_detail::FieldName(names::field_name<Owner, kIndex>()), Owner, T>();
  }
};

template <class... T>
void name_refused_fields_of(const T*... values) {
  RefusedFieldNamer namer;
  (walk(namer, *values), ...);
}

template <class P>
inline constexpr auto kNamesRefusedFields =
    &name_refused_fields_of<typename P::State, DurableType<P>, RecordType<P>, typename P::Message, TimerType<P>,
                            typename P::Output, typename P::Problem>;

}  // namespace parley::modules
