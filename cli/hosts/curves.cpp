#include "cli/hosts/curves.hpp"

#include <fmt/format.h>

#include "cli/report/chart_parts.hpp"
#include "cli/report/html.hpp"

namespace parley::cli::chart {
namespace {

// Of the means, with a margin. Wide intervals of few runs are cut off, so that they cannot flatten the curves.
Scale axis_for(const Scale& means, bool may_be_logarithmic) {
  if (!(means.max > 0)) return {0, 1};
  if (!may_be_logarithmic) return {0, means.max * 1.02};
  if (means.min > 0 && means.max > 12 * means.min) {
    const double margin = std::pow(means.max / means.min, 0.07);
    return {means.min / margin, means.max * margin, true};
  }
  return {0, means.max * 1.15};
}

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

std::string_view colour_of(const Curve& curve) {
  return kPalette.at(curve.colour % kColours);
}

std::string stroke_of(const Curve& curve) {
  constexpr std::array kDashes{"none", "6 3", "2 3", "8 3 2 3"};
  return fmt::format(R"(fill="none" stroke="{}" stroke-width="1.6" stroke-dasharray="{}")", colour_of(curve),
                     kDashes.at(curve.dashes % kDashes.size()));
}

std::string marker(const Curve& curve, double x, double y, const std::string& tooltip) {
  constexpr std::array kShapes{"m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0", "m-3-3h6v6h-6z", "m0-4.5l4 7h-8z",
                               "m0-4.5l4.5 4.5-4.5 4.5-4.5-4.5z", "m0 4.5l4-7h-8z"};
  return fmt::format(R"(<path d="M{:.1f} {:.1f}{}" fill="{}" stroke="{}" stroke-width="1.2"><title>{}</title></path>)",
                     x, y, kShapes.at(curve.colour % kShapes.size()), curve.dashes == 0 ? colour_of(curve) : "#fff",
                     colour_of(curve), escape_html(tooltip));
}

class CurveDrawing {
 public:
  explicit CurveDrawing(const CurveChart& chart) : chart_(chart) {
    for (const Curve& curve : chart.curves)
      for (const CurvePoint& point : curve.points) {
        horizontal_.include(point.sample.x);
        vertical_.include(point.sample.mean);
      }
    for (const Mark& mark : chart.marks) horizontal_.include(mark.x);
    horizontal_ = axis_for(horizontal_, !chart.is_timeline);
    vertical_ = axis_for(vertical_, true);
  }

  std::string draw() {
    add_legend();
    const std::vector<double> label_ends = add_mark_labels();
    bottom_ = top_ + (chart_.is_timeline ? 150 : 290);
    add_axes();
    for (std::size_t at = 0; at < label_ends.size(); ++at)
      svg_ += fmt::format(R"(<path d="M{:.1f} {}V{}" stroke="{}" stroke-dasharray="4 2"/>)", x(chart_.marks[at].x),
                          label_ends[at], bottom_, kPalette[1]);
    for (const Curve& curve : chart_.curves) add_curve(curve);
    return fmt::format(
        R"(<svg xmlns="http://www.w3.org/2000/svg" width="{0}" height="{1}" viewBox="0 0 {0} {1}" )"
        R"(role="img" font-size="12" font-family="Helvetica, Arial, sans-serif" style="max-width:46rem">)"
        R"(<title>{2} against {3}</title>{4}</svg>)",
        kFigureWidth, bottom_ + 44, escape_html(chart_.value.name), escape_html(chart_.x.name), svg_);
  }

 private:
  static constexpr double kFigureWidth = 620;
  static constexpr double kFrameLeft = 68;
  static constexpr double kFrameRight = kFigureWidth - 18;
  static constexpr double kLine = 17;

  double x(double value) const {
    return horizontal_.at(std::clamp(value, horizontal_.min, horizontal_.max), kFrameLeft, kFrameRight);
  }
  double y(double value) const { return vertical_.at(std::clamp(value, vertical_.min, vertical_.max), bottom_, top_); }

  void add_legend() {
    if (chart_.is_timeline) return;
    constexpr double kRoom = kFrameRight - kFrameLeft;
    double widest = kRoom / 3;
    for (const Curve& curve : chart_.curves) widest = std::max(widest, 0.9 * width_of(curve.name) + 36);
    const auto columns = std::max<std::size_t>(1, static_cast<std::size_t>(kRoom / widest));
    for (std::size_t at = 0; at < chart_.curves.size(); ++at) {
      const Curve& curve = chart_.curves[at];
      if (at % columns == 0) top_ += kLine;
      const double left = kFrameLeft + widest * static_cast<double>(at % columns);
      svg_ += fmt::format(R"(<path d="M{:.1f} {}h28" {}/>)", left, top_ - 14, stroke_of(curve)) +
              marker(curve, left + 14, top_ - 14, curve.name) + label(left + 33, top_ - 10, "start", curve.name);
    }
  }

  // Each in the first row above the frame that has room for it. Returns where their lines begin.
  std::vector<double> add_mark_labels() {
    std::vector<double> row_ends;
    std::vector<double> heights;
    for (const Mark& mark : chart_.marks) {
      const double half = width_of(mark.text) / 2;
      const double centre = std::min(std::max(x(mark.x), half), kFigureWidth - half);
      auto row = std::ranges::find_if(row_ends, [&](double end) { return end <= centre - half; });
      if (row == row_ends.end()) row = row_ends.emplace(row);
      *row = centre + half;
      heights.push_back(top_ + 10 + kLine * static_cast<double>(row - row_ends.begin()));
      svg_ += label(centre, heights.back() - 4, "middle", mark.text, kPalette[1]);
    }
    top_ += kLine * static_cast<double>(row_ends.size());
    return heights;
  }

  void add_axes() {
    for (const double tick : axis_ticks(vertical_))
      svg_ += grid_line(kFrameLeft, y(tick), kFrameRight, y(tick)) +
              label(kFrameLeft - 6, y(tick) + 4, "end", tick_text(tick));
    for (const double tick : axis_ticks(horizontal_))
      svg_ += grid_line(x(tick), top_, x(tick), bottom_) + label(x(tick), bottom_ + 17, "middle", tick_text(tick));
    svg_ += fmt::format(R"(<path d="M{0} {1}H{2}V{3}H{0}z" fill="none" stroke="currentColor"/>)", kFrameLeft, top_,
                        kFrameRight, bottom_);
    svg_ += label((kFrameLeft + kFrameRight) / 2, bottom_ + 36, "middle", chart_.x.label());
    svg_ += "<g transform=\"rotate(-90)\">" + label(-(top_ + bottom_) / 2, 15, "middle", chart_.value.label()) + "</g>";
  }

  // An end that is cut off has no cap.
  void add_intervals(const CurvePoint& point, std::string_view colour) {
    const Sample& at = point.sample;
    svg_ += R"(<g opacity=".55">)" + segment(x(at.x), y(at.low), x(at.x), y(at.high), colour) +
            segment(x(at.x - point.x_margin), y(at.mean), x(at.x + point.x_margin), y(at.mean), colour);
    for (const double end : {at.low, at.high})
      if (at.low < at.high && end > vertical_.min && end < vertical_.max)
        svg_ += segment(x(at.x) - 3, y(end), x(at.x) + 3, y(end), colour);
    svg_ += "</g>";
  }

  void add_curve(const Curve& curve) {
    std::string corners;
    for (const auto& [at, margin] : curve.points) corners += fmt::format("{:.1f},{:.1f} ", x(at.x), y(at.mean));
    svg_ += fmt::format(R"(<polyline points="{}" {}/>)", corners, stroke_of(curve));
    if (chart_.is_timeline && curve.points.size() > 1) return;
    for (const CurvePoint& point : curve.points) {
      const Sample& at = point.sample;
      add_intervals(point, colour_of(curve));
      svg_ += marker(curve, x(at.x), y(at.mean), fmt::format("{:.6g}: {:.4g}", at.x, at.mean));
    }
  }

  const CurveChart& chart_;
  Scale horizontal_;
  Scale vertical_;
  double top_ = 8;
  double bottom_ = 0;
  std::string svg_;
};

}  // namespace

std::string draw_curves(const CurveChart& chart) {
  return CurveDrawing(chart).draw();
}

}  // namespace parley::cli::chart
