// Where the crypto service computes. Handlers run on the thread of their engine, and so does what they ask for, but for
// work that is large enough for an accelerator. The bytes are the same either way.
#pragma once

#include <cstddef>
#include <memory>

#include "gpu/backend.hpp"

namespace parley::crypto {

// For work on so many bytes. From 256 KiB on it is worth a question for an accelerator, and what it costs to set one
// up; where there is one, a dispatcher has measured from which size on it pays.
std::shared_ptr<gpu::Backend> backend_for(std::size_t bytes);

}  // namespace parley::crypto
