// Zeroing secrets before their memory is released.
#pragma once

#include <cstddef>
#include <span>
#include <type_traits>

namespace parley::crypto {

// A plain value, or the elements of a container. Volatile stores are not removed as dead.
template <class T>
void wipe(T& secret) {
  if constexpr (requires { secret.has_value(); }) {
    if (secret) wipe(*secret);
  } else if constexpr (requires { secret.begin(); }) {
    for (auto& element : secret) wipe(element);
  } else {
    static_assert(std::is_trivially_copyable_v<T>);
    for (volatile std::byte& byte : std::as_writable_bytes(std::span(&secret, 1))) byte = std::byte{0};
  }
}

// Wipes a variable at the end of the scope. Reserve a container first: growing leaves a copy behind.
template <class T>
class ScopedWipe {
 public:
  explicit ScopedWipe(T& secret) : secret_(secret) {}
  ~ScopedWipe() { wipe(secret_); }
  ScopedWipe(const ScopedWipe&) = delete;
  ScopedWipe& operator=(const ScopedWipe&) = delete;

 private:
  T& secret_;
};

}  // namespace parley::crypto
