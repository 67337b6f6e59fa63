#include "explain/views/chart.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <fmt/format.h>
#include <string_view>

#include "explain/views/curves.hpp"
#include "explain/views/html.hpp"

namespace parley::explain::chart {

namespace {

constexpr double kWidth = 720;
constexpr double kLeft = 76;
constexpr double kRight = kWidth - 30;
constexpr double kTop = 28;
constexpr double kRow = 20;
constexpr std::size_t kMaxRowLabel = 44;

std::string rounded_text(double value) {
  const double size = std::abs(value);
  return size >= 100 && size < 1e7 ? fmt::format("{:.0f}", value) : fmt::format("{:.3g}", value);
}

std::string dot(double x, double y, std::string_view colour, const std::string& tooltip) {
  return fmt::format(R"(<circle cx="{:.1f}" cy="{:.1f}" r="3" fill="{}"><title>{}</title></circle>)", x, y, colour,
                     escape_html(tooltip));
}

std::vector<double> distinct_x(const Chart& chart) {
  std::vector<double> values;
  for (const Series& series : chart.series)
    for (const Sample& sample : series.samples) values.push_back(sample.x);
  std::sort(values.begin(), values.end());
  values.erase(std::unique(values.begin(), values.end()), values.end());
  return values;
}

Scale x_scale(const std::vector<double>& values) {
  if (values.empty()) return {0, 1};
  Scale scale;
  for (const double value : values) scale.include(value);
  // A linear axis would crowd half of the values into its first fifth.
  scale.logarithmic = values.size() > 2 && scale.min > 0 && scale.max >= 16 * scale.min &&
                      values[(values.size() - 1) / 2] < scale.max / 5;
  return scale;
}

Scale value_scale(const Chart& chart) {
  Scale scale{0, 0};
  for (const Series& series : chart.series)
    for (const Sample& sample : series.samples) {
      scale.include(sample.low);
      scale.include(sample.high);
    }
  return scale;
}

double row_top(std::size_t row) {
  return kTop + kRow * static_cast<double>(row);
}

double row_label_width(const Chart& chart) {
  double width = kLeft;
  for (const Series& series : chart.series)
    width = std::max(width, width_of(shortened(series.name, kMaxRowLabel)) + 12);
  return width;
}

std::string row_labels(const Chart& chart, double left) {
  std::string svg;
  for (std::size_t row = 0; row < chart.series.size(); ++row)
    svg += label(left - 6, row_top(row) + 14, "end", shortened(chart.series[row].name, kMaxRowLabel));
  return svg;
}

// Lightness falls steadily, so the order survives printing in grey.
std::string heat_cell(double x, double y, double width, double fraction, const std::string& tooltip) {
  const auto channel = [fraction](double light, double dark) { return std::lround(std::lerp(light, dark, fraction)); };
  return fmt::format(R"(<rect x="{:.2f}" y="{}" width="{:.2f}" height="{}" fill="#{:02x}{:02x}{:02x}" )"
                     R"(shape-rendering="crispEdges"><title>{}</title></rect>)",
                     x, y, width, kRow, channel(236, 8), channel(244, 64), channel(252, 140), escape_html(tooltip));
}

std::string colour_key(const Scale& scale, double y, const Quantity& quantity) {
  constexpr int kSteps = 10;
  constexpr double kStep = 16;
  std::string svg = label(kLeft - 6, y + 14, "end", rounded_text(scale.min));
  for (int step = 0; step < kSteps; ++step) {
    const double fraction = step / (kSteps - 1.0);
    svg += heat_cell(kLeft + kStep * step, y, kStep, fraction, rounded_text(std::lerp(scale.min, scale.max, fraction)));
  }
  return svg + label(kLeft + kStep * kSteps + 6, y + 14, "start", rounded_text(scale.max)) +
         label(kRight, y + 14, "end", quantity.label());
}

}  // namespace

std::string lines(const Chart& chart) {
  const std::vector<double> values = distinct_x(chart);
  const Scale horizontal = x_scale(values);
  const Scale vertical = value_scale(chart);
  CurveChart drawn{chart.value, chart.x};
  drawn.x_axis = horizontal.logarithmic || values.size() <= 12 ? axis_of(horizontal, values) : axis_of(horizontal);
  drawn.y_axis = axis_of({vertical.min * 1.05, vertical.max * 1.05});
  if (horizontal.logarithmic) drawn.x.unit += chart.x.unit.empty() ? "log scale" : ", log scale";
  for (Series series : chart.series) {
    std::ranges::stable_sort(series.samples, {}, &Sample::x);
    Curve curve{series.name, drawn.curves.size(), drawn.curves.size() / kColours};
    for (const Sample& sample : series.samples) curve.points.push_back({sample});
    drawn.curves.push_back(std::move(curve));
  }
  return draw_curves(drawn);
}

std::string heat_map(const Chart& chart) {
  const std::vector<double> columns = distinct_x(chart);
  const double left = row_label_width(chart);
  const double cell = (kRight - left) / static_cast<double>(std::max<std::size_t>(1, columns.size()));
  const auto centre = [&](double value) {
    return left + cell * (static_cast<double>(std::ranges::lower_bound(columns, value) - columns.begin()) + 0.5);
  };
  Scale scale;
  for (const Series& series : chart.series)
    for (const Sample& sample : series.samples) scale.include(sample.mean);
  std::string svg = label(4, 14, "start", chart.rows.label()) + row_labels(chart, left);
  for (std::size_t row = 0; row < chart.series.size(); ++row) {
    for (const Sample& sample : chart.series[row].samples) {
      const double fraction = scale.fraction(sample.mean);
      svg += heat_cell(centre(sample.x) - cell / 2, row_top(row), cell, fraction,
                       fmt::format("{:.6g} ({:.6g} to {:.6g})", sample.mean, sample.low, sample.high));
      if (const std::string text = rounded_text(sample.mean); width_of(text) + 2 <= cell)
        svg += label(centre(sample.x), row_top(row) + 14, "middle", text, fraction > 0.6 ? "#fff" : "#000");
    }
  }
  const double bottom = row_top(chart.series.size());
  Axis axis{{left, kRight}, {}};
  for (const double column : columns) axis.ticks.push_back({centre(column), tick_text(column)});
  svg += horizontal_axis(axis, left, kRight, bottom, chart.x) + colour_key(scale, bottom + 44, chart.value);
  return document(chart.value, chart.x, kWidth, bottom + 70, svg);
}

std::string dot_plot(const Chart& chart) {
  const double left = row_label_width(chart);
  const double bottom = row_top(chart.series.size());
  const Scale scale = value_scale(chart);
  const auto x = [&](double value) { return scale.at(value, left, kRight); };
  std::string svg = label(4, 14, "start", chart.x.label()) + row_labels(chart, left);
  for (const double tick : round_ticks(scale)) svg += grid_line(x(tick), kTop, x(tick), bottom);
  for (std::size_t row = 0; row < chart.series.size(); ++row) {
    const double y = row_top(row) + kRow / 2;
    for (const Sample& sample : chart.series[row].samples)
      svg += segment(x(sample.low), y, x(sample.high), y, kPalette[0]) +
             dot(x(sample.mean), y, kPalette[0], fmt::format("{}: {:.6g}", chart.series[row].name, sample.mean));
  }
  svg += horizontal_axis(axis_of(scale), left, kRight, bottom, chart.value);
  return document(chart.value, chart.x, kWidth, bottom + 42, svg);
}

std::string figure(const std::string& svg, const std::string& name) {
  std::string url;
  for (const char c : svg) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || c == '.' || c == '-' || c == '=' || c == '/') {
      url += c;
    } else {
      url += fmt::format("%{:02X}", byte < ' ' ? unsigned{' '} : byte);  // XML forbids control characters
    }
  }
  return fmt::format(
      "<div class=scroll>{}</div>\n<p><a download=\"{}.svg\" href=\"data:image/svg+xml,{}\">Download SVG</a></p>\n",
      svg, escape_html(name), url);
}

}  // namespace parley::explain::chart
