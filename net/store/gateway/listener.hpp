// The line server limits its connections as the HTTP server does.
#pragma once

#include "net/http/listener.hpp"

namespace parley::store {

using Listener = http::Listener;
using Place = http::Place;

}  // namespace parley::store
