// Whether Parley itself is built with a sanitizer (docs/sanitizers.md).
#pragma once

namespace parley {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
inline constexpr bool kIsSanitized = true;
#else
inline constexpr bool kIsSanitized = false;
#endif

}  // namespace parley
