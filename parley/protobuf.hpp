// Lets generated Protobuf messages be messages and fields (docs/protobuf.md). Include it before any such use.
#pragma once

#include "modules/protobuf/describe.hpp"
#include "parley/protocol.hpp"
