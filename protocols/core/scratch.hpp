// Buffers that are reused from step to step, so that a step allocates nothing. They carry no state between steps.
#pragma once

namespace parley {

// One per thread and type.
template <class T>
T& thread_scratch() {
  thread_local T scratch;
  return scratch;
}

}  // namespace parley
