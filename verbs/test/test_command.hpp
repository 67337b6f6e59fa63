// The options of `test`.
#pragma once

namespace parley::cli {

struct TestCommand {
  bool strict = false;
};

}  // namespace parley::cli
