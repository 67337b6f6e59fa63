#include "explain/views/chart_parts.hpp"

#include <fmt/format.h>

#include "explain/views/html.hpp"

namespace parley::explain::chart {
namespace {

constexpr double kGlyph = 7;  // a digit's width at the font size used; labels are spaced by it
constexpr std::size_t kMaxCaption = 90;

std::vector<double> axis_ticks(const Scale& scale) {
  if (!scale.logarithmic) return round_ticks(scale);
  const bool is_wide = scale.max > 2000 * scale.min;
  std::vector<double> ticks;
  for (auto power = static_cast<int>(std::floor(std::log10(scale.min))); power <= std::log10(scale.max); ++power)
    for (const int digit : {1, 2, 5})
      if (const double tick = digit * std::pow(10, power);
          tick >= scale.min && tick <= scale.max && (digit == 1 || !is_wide))
        ticks.push_back(tick);
  return ticks;
}

}  // namespace

Axis axis_of(const Scale& scale, std::vector<double> values) {
  if (values.empty()) values = axis_ticks(scale);
  Axis axis{scale, {}};
  for (const double value : values) axis.ticks.push_back({value, tick_text(value)});
  return axis;
}

std::string shortened(const std::string& text, std::size_t limit) {
  if (text.size() <= limit) return text;
  std::size_t from = text.size() - limit + 3;
  while (from < text.size() && (static_cast<unsigned char>(text[from]) & 0xc0U) == 0x80U) ++from;
  return "..." + text.substr(from);
}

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

std::string horizontal_axis(const Axis& axis, double left, double right, double y, const Quantity& quantity) {
  std::string svg;
  double free_from = 0;
  for (const auto& [value, text] : axis.ticks) {
    const double x = axis.scale.at(value, left, right);
    if (x - width_of(text) / 2 < free_from) continue;
    free_from = x + width_of(text) / 2 + kGlyph;
    svg += segment(x, y, x, y + 4, "#888") + label(x, y + 17, "middle", text);
  }
  return svg + label((left + right) / 2, y + 35, "middle", quantity.label());
}

std::string document(const Quantity& value, const Quantity& x, double width, double height, const std::string& body) {
  return fmt::format(
      R"(<svg xmlns="http://www.w3.org/2000/svg" width="{0}" height="{1}" viewBox="0 0 {0} {1}" )"
      R"(role="img" font-size="12" font-family="Helvetica, Arial, sans-serif" style="max-width:{2:.0f}px">)"
      R"(<title>{3} against {4}</title>{5}</svg>)",
      width, height, 1.2 * width, escape_html(value.name), escape_html(x.name), body);
}

}  // namespace parley::explain::chart
