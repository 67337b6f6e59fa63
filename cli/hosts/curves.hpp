// Figures for print: framed axes, a marker shape for each colour, and a legend above. They read in grey too.
#pragma once

#include <string>
#include <vector>

#include "cli/report/chart.hpp"

namespace parley::cli::chart {

struct CurvePoint {
  Sample sample;
  double x_margin = 0;  // half of the confidence interval of x
};

// Its points are joined in their order, so it may turn back.
struct Curve {
  std::string name;
  std::size_t colour = 0;
  std::size_t dashes = 0;  // 0: a solid line with filled markers
  std::vector<CurvePoint> points = {};
};

// An event at some x.
struct Mark {
  double x = 0;
  std::string text;
};

struct CurveChart {
  Quantity value;
  Quantity x;
  std::vector<Curve> curves = {};
  std::vector<Mark> marks = {};
  bool is_timeline = false;  // flat, without markers, and linear in x
};

// An axis starts at 0, or is logarithmic if its values span more than a factor of 12.
std::string draw_curves(const CurveChart& chart);

}  // namespace parley::cli::chart
