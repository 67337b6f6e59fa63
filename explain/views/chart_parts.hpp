// Scales and SVG elements that all kinds of charts share.
#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <string_view>

#include "explain/views/chart.hpp"

namespace parley::explain::chart {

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

struct Tick {
  double value = 0;
  std::string text;
};

struct Axis {
  Scale scale;
  std::vector<Tick> ticks;
};

// With ticks at `values`, or without any at round numbers.
Axis axis_of(const Scale& scale, std::vector<double> values = {});

// Multiples of 1, 2 or 5 times a power of ten.
std::vector<double> round_ticks(const Scale& scale);
std::string tick_text(double value);
double width_of(std::string_view text);
// Keeps the end, where names of a sweep differ, and never splits a UTF-8 sequence.
std::string shortened(const std::string& text, std::size_t limit);

std::string label(double x, double y, std::string_view anchor, const std::string& text,
                  std::string_view colour = "currentColor");
std::string segment(double x1, double y1, double x2, double y2, std::string_view colour);
std::string grid_line(double x1, double y1, double x2, double y2);
// Ticks and caption below `y`. Omits a tick whose label would touch the one before it.
std::string horizontal_axis(const Axis& axis, double left, double right, double y, const Quantity& quantity);
std::string document(const Quantity& value, const Quantity& x, double width, double height, const std::string& body);

}  // namespace parley::explain::chart
