#include "cli/report/chart.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <fmt/format.h>
#include <string_view>

#include "cli/report/chart_parts.hpp"
#include "cli/report/html.hpp"

namespace parley::cli::chart {

namespace {

constexpr double kWidth = 720;
constexpr double kLeft = 76;
constexpr double kRight = kWidth - 30;
constexpr double kTop = 28;
constexpr double kRow = 20;
constexpr double kGlyph = 7;  // a digit's width at the font size used; labels are spaced by it
constexpr std::size_t kMaxRowLabel = 44;
constexpr std::size_t kMaxCaption = 90;
std::string rounded_text(double value) {
  const double size = std::abs(value);
  return size >= 100 && size < 1e7 ? fmt::format("{:.0f}", value) : fmt::format("{:.3g}", value);
}

// Keeps the end, where names of a sweep differ, and never splits a UTF-8 sequence.
std::string shortened(const std::string& text, std::size_t limit) {
  if (text.size() <= limit) return text;
  std::size_t from = text.size() - limit + 3;
  while (from < text.size() && (static_cast<unsigned char>(text[from]) & 0xc0U) == 0x80U) ++from;
  return "..." + text.substr(from);
}

std::string dot(double x, double y, std::string_view colour, const std::string& tooltip) {
  return fmt::format(R"(<circle cx="{:.1f}" cy="{:.1f}" r="3" fill="{}"><title>{}</title></circle>)", x, y, colour,
                     escape_html(tooltip));
}

std::string document(const Chart& chart, double height, const std::string& body) {
  return fmt::format(R"(<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {} {}" role="img" font-size="11" )"
                     R"(font-family="sans-serif"><title>{} against {}</title>{}</svg>)",
                     kWidth, height, escape_html(chart.value.name), escape_html(chart.x.name), body);
}

// Omits a tick label that would touch the one before it.
template <class Position>
std::string horizontal_axis(const std::vector<double>& ticks, const Position& position, double y,
                            const Quantity& quantity) {
  std::string svg;
  double free_from = 0;
  for (const double tick : ticks) {
    const std::string text = tick_text(tick);
    const double x = position(tick);
    if (x - width_of(text) / 2 < free_from) continue;
    free_from = x + width_of(text) / 2 + kGlyph;
    svg += segment(x, y, x, y + 4, "#888") + label(x, y + 16, "middle", text);
  }
  return svg + label((kLeft + kRight) / 2, y + 34, "middle", quantity.label());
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

std::vector<double> round_ticks(const Scale& scale) {
  if (scale.min >= scale.max) return {scale.min};
  const double rough = (scale.max - scale.min) / 5;
  const double power = std::pow(10, std::floor(std::log10(rough)));
  double step = 10 * power;
  for (const double factor : {5.0, 2.0, 1.0})
    if (rough < 1.6 * factor * power) step = factor * power;
  std::vector<double> ticks;
  for (int index = 0; index < 12; ++index) {
    const double tick = (std::ceil(scale.min / step) + index) * step;
    if (tick <= scale.max + step * 1e-9) ticks.push_back(tick);
  }
  return ticks;
}

std::string tick_text(double value) {
  return fmt::format("{:.8g}", value);
}

double width_of(std::string_view text) {
  return kGlyph * static_cast<double>(text.size());
}

std::string label(double x, double y, std::string_view anchor, const std::string& text, std::string_view colour) {
  return fmt::format(R"(<text x="{:.1f}" y="{:.1f}" text-anchor="{}" fill="{}">{}</text>)", x, y, anchor, colour,
                     escape_html(shortened(text, kMaxCaption)));
}

std::string segment(double x1, double y1, double x2, double y2, std::string_view colour) {
  return fmt::format(R"(<path d="M{:.1f} {:.1f}L{:.1f} {:.1f}" stroke="{}"/>)", x1, y1, x2, y2, colour);
}

std::string grid_line(double x1, double y1, double x2, double y2) {
  return R"(<g opacity=".3">)" + segment(x1, y1, x2, y2, "#888") + "</g>";
}

std::string lines(const Chart& chart) {
  constexpr double kBottom = 250;
  const std::vector<double> values = distinct_x(chart);
  const Scale horizontal = x_scale(values);
  const Scale vertical = value_scale(chart);
  const auto x = [&](double value) { return horizontal.at(value, kLeft, kRight); };
  const auto y = [&](double value) { return vertical.at(value, kBottom, kTop); };
  std::string svg = label(4, 14, "start", chart.value.label());
  for (const double tick : round_ticks(vertical))
    svg += grid_line(kLeft, y(tick), kRight, y(tick)) + label(kLeft - 8, y(tick) + 4, "end", tick_text(tick));
  Quantity axis = chart.x;
  if (horizontal.logarithmic) axis.unit += axis.unit.empty() ? "log scale" : ", log scale";
  const bool own_ticks = horizontal.logarithmic || values.size() <= 12;
  svg += horizontal_axis(own_ticks ? values : round_ticks(horizontal), x, kBottom, axis);
  double height = kBottom + 42;
  for (std::size_t index = 0; index < chart.series.size(); ++index) {
    Series series = chart.series[index];
    std::ranges::stable_sort(series.samples, {}, &Sample::x);
    const std::string_view colour = kPalette.at(index % kColours);
    const std::string stroke = fmt::format(R"(fill="none" stroke="{}" stroke-width="1.5" stroke-dasharray="6 {}")",
                                           colour, 3 * (index / kColours));
    std::string points;
    for (const Sample& sample : series.samples) {
      points += fmt::format("{:.1f},{:.1f} ", x(sample.x), y(sample.mean));
      svg += segment(x(sample.x), y(sample.low), x(sample.x), y(sample.high), colour);
      svg += dot(x(sample.x), y(sample.mean), colour, fmt::format("{}: {:.6g}", sample.x, sample.mean));
    }
    svg += fmt::format(R"(<polyline points="{}" {}/>)", points, stroke);
    if (series.name.empty()) continue;
    svg += fmt::format(R"(<path d="M{} {}h24" {}/>)", kLeft - 30, height + 8, stroke);
    svg += label(kLeft, height + 12, "start", series.name);
    height += kRow;
  }
  return document(chart, height, svg);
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
  svg += horizontal_axis(columns, centre, bottom, chart.x) + colour_key(scale, bottom + 44, chart.value);
  return document(chart, bottom + 70, svg);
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
  return document(chart, bottom + 42, svg + horizontal_axis(round_ticks(scale), x, bottom, chart.value));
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

}  // namespace parley::cli::chart
