// Sessions that stay correct when their folder is lost or restored from a backup.
#pragma once

#include "net/store/gateway/session_pool.hpp"

namespace parley::store {

// The session that `open` makes, but ready only once its fence has executed (protocols/consensus/session_fence.hpp).
// It fails when it learns that another process has since opened the same client, or that the cluster has lost
// requests that it answered. `on_loss` is told of the latter first, and may accept a loss that the fence shows.
using OnLoss = std::function<bool(const std::string& loss, bool is_opening)>;
SessionPool::Open fenced(SessionPool::Open open, OnLoss on_loss = {});

}  // namespace parley::store
