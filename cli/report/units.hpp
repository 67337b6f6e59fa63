// Units for the axes and tables of a sweep. Both functions return an empty string for a name they do not know.
#pragma once

#include <string>
#include <string_view>

namespace parley::cli {

// `metric` is named as in sweep.csv.
std::string metric_unit(std::string_view metric);

// `path` leads to a value of a Parley or QUANTAS experiment.
std::string parameter_unit(std::string_view path);

}  // namespace parley::cli
