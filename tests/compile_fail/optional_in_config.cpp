// expect: Parley: a Config holds numbers
#include "experiment/readers/parameter_type.hpp"
#include "tests/compile_fail/protocol.hpp"

template struct parley::experiment::ParameterDescription<std::optional<int>>;
