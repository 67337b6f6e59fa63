// Renaming of process ids throughout a value: the group action that process symmetry rests on.
#pragma once

#include <utility>
#include <vector>

#include "protocols/core/signed.hpp"
#include "protocols/core/walk.hpp"

namespace parley {

// `target[i]` is the new identity of process i; a permutation of 0 .. n-1. Identities from n upwards (clients) stay.
using Renaming = std::vector<ProcessId>;

namespace reflect {
void rename_processes(Ref value, const Renaming& target);
}

// REQUIRES: a PerProcess table inside `value` is no longer than the renaming.
template <class T>
void rename(T& value, const Renaming& target) {
  reflect::rename_processes(reflect::ref(value), target);
}

}  // namespace parley
