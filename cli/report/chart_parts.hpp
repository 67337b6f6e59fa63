// Scales and SVG elements that all kinds of charts share.
#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <string_view>

#include "cli/report/chart.hpp"

namespace parley::cli::chart {

inline constexpr double kInfinity = std::numeric_limits<double>::infinity();
inline constexpr std::array<std::string_view, kColours> kPalette{"#2f7ed8", "#d55e00", "#009e73", "#cc79a7",
                                                                 "#c99700", "#56b4e9", "#8a63d2", "#808080"};

struct Scale {
  double min = kInfinity;
  double max = -kInfinity;
  bool logarithmic = false;

  void include(double value) {
    min = std::min(min, value);
    max = std::max(max, value);
  }
  double fraction(double value) const {
    if (min >= max) return 0.5;
    return logarithmic ? std::log(value / min) / std::log(max / min) : (value - min) / (max - min);
  }
  double at(double value, double from, double to) const { return std::lerp(from, to, fraction(value)); }
};

// Multiples of 1, 2 or 5 times a power of ten.
std::vector<double> round_ticks(const Scale& scale);
std::string tick_text(double value);
double width_of(std::string_view text);

std::string label(double x, double y, std::string_view anchor, const std::string& text,
                  std::string_view colour = "currentColor");
std::string segment(double x1, double y1, double x2, double y2, std::string_view colour);
std::string grid_line(double x1, double y1, double x2, double y2);

}  // namespace parley::cli::chart
