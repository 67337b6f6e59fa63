// The options of `test`.
#pragma once

namespace parley::verbs {

struct TestCommand {
  bool strict = false;
};

}  // namespace parley::verbs
