#include "explain/views/curves.hpp"

#include <fmt/format.h>
#include <map>
#include <set>

#include "explain/views/chart_parts.hpp"
#include "explain/views/html.hpp"

namespace parley::explain::chart {
namespace {

// Of the means, with a margin. Wide intervals of few runs are cut off, so that they cannot flatten the curves.
Scale scale_for(const Scale& means, bool may_be_logarithmic) {
  if (!(means.max > 0)) return {0, 1};
  if (!may_be_logarithmic) return {0, means.max * 1.02};
  if (means.min > 0 && means.max > 12 * means.min) {
    const double margin = std::pow(means.max / means.min, 0.07);
    return {means.min / margin, means.max * margin, true};
  }
  return {0, means.max * 1.15};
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

std::string cross(double x, double y, std::string_view colour, const std::string& tooltip) {
  return fmt::format(
      R"(<path d="M{:.1f} {:.1f}m-5-5l10 10m0-10l-10 10" stroke="{}" stroke-width="2"><title>{}</title></path>)", x, y,
      colour, escape_html(tooltip));
}

class CurveDrawing {
 public:
  explicit CurveDrawing(const CurveChart& chart) : chart_(chart) {
    Scale xs;
    Scale means;
    for (const Curve& curve : chart.curves)
      for (const CurvePoint& point : curve.points) {
        xs.include(point.sample.x);
        means.include(point.sample.mean);
      }
    for (const Mark& mark : chart.marks) xs.include(mark.x);
    horizontal_ = chart.x_axis ? *chart.x_axis : axis_of(scale_for(xs, !chart.is_timeline));
    vertical_ = chart.y_axis ? *chart.y_axis : axis_of(scale_for(means, true));
    for (const Tick& tick : vertical_.ticks) left_ = std::max(left_, width_of(tick.text) + 24);
  }

  std::string draw() {
    add_legend();
    const std::vector<double> label_ends = add_mark_labels();
    const std::map<std::string, double> lanes = add_lanes();
    bottom_ = top_ + (chart_.is_timeline ? 150 : 290);
    for (const Span& span : chart_.spans) add_span(span, lanes.at(span.lane));
    add_axes();
    for (std::size_t at = 0; at < label_ends.size(); ++at)
      svg_ += fmt::format(R"(<path d="M{:.1f} {}V{}" stroke="{}" stroke-dasharray="4 2"/>)", x(chart_.marks[at].x),
                          label_ends[at], bottom_, kPalette[1]);
    for (const Curve& curve : chart_.curves) curve.is_scatter ? add_scatter(curve) : add_curve(curve);
    return document(chart_.value, chart_.x, kFigureWidth, bottom_ + 44, svg_);
  }

 private:
  static constexpr double kFigureWidth = 644;
  static constexpr double kFrameRight = kFigureWidth - 30;
  static constexpr double kLine = 17;

  static double place(const Scale& scale, double value, double from, double to) {
    return scale.at(std::clamp(value, scale.min, scale.max), from, to);
  }
  double x(double value) const { return place(horizontal_.scale, value, left_, kFrameRight); }
  double y(double value) const { return place(vertical_.scale, value, bottom_, top_); }

  void add_legend() {
    const double room = kFrameRight - left_;
    double widest = room / 4;
    for (const Curve& curve : chart_.curves) widest = std::max(widest, width_of(curve.name) + 36);
    const auto columns = std::max<std::size_t>(1, static_cast<std::size_t>(room / widest));
    std::size_t shown = 0;
    for (const Curve& curve : chart_.curves) {
      if (curve.name.empty()) continue;
      if (shown % columns == 0) top_ += kLine;
      const double left = (widest > room ? 0 : left_) + widest * static_cast<double>(shown++ % columns);
      if (curve.is_scatter) {
        add_dots(curve, fmt::format("M{:.1f} {}h0m6 0h0m6 0h0", left + 14, top_ - 14));
      } else {
        svg_ += fmt::format(R"(<path d="M{:.1f} {}h28" {}/>)", left, top_ - 14, stroke_of(curve));
        if (!chart_.is_timeline) svg_ += marker(curve, left + 14, top_ - 14, curve.name);
      }
      svg_ += label(left + 33, top_ - 10, "start", curve.name);
    }
    if (chart_.cross_name.empty()) return;
    top_ += kLine;
    svg_ += cross(left_ + 14, top_ - 14, "currentColor", "") + label(left_ + 33, top_ - 10, "start", chart_.cross_name);
  }

  // Returns the top of each lane.
  std::map<std::string, double> add_lanes() {
    std::map<std::string, double> lanes;
    for (const Span& span : chart_.spans) {
      if (!lanes.try_emplace(span.lane, top_).second) continue;
      svg_ += label(left_ - 6, top_ + 8, "end", span.lane);
      top_ += kLine;
    }
    return lanes;
  }

  void add_span(const Span& span, double top) {
    svg_ += fmt::format(R"(<g class="fault" fill="#888"><title>{0}</title><path d="M{1:.1f} {2}h{3:.1f}v7H{1:.1f}"/>)"
                        R"(<path d="M{1:.1f} {2}h{3:.1f}V{4}H{1:.1f}" opacity=".16"/></g>)",
                        escape_html(span.text), x(span.from), top, std::max(x(span.to) - x(span.from), 2.0), bottom_);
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
    for (const auto& [value, text] : vertical_.ticks)
      svg_ += grid_line(left_, y(value), kFrameRight, y(value)) + label(left_ - 6, y(value) + 4, "end", text);
    for (const Tick& tick : horizontal_.ticks) svg_ += grid_line(x(tick.value), top_, x(tick.value), bottom_);
    svg_ += fmt::format(R"(<path d="M{0} {1}H{2}V{3}H{0}z" fill="none" stroke="currentColor"/>)", left_, top_,
                        kFrameRight, bottom_);
    svg_ += horizontal_axis(horizontal_, left_, kFrameRight, bottom_, chart_.x);
    svg_ += "<g transform=\"rotate(-90)\">" + label(-(top_ + bottom_) / 2, 15, "middle", chart_.value.label()) + "</g>";
  }

  // An end that is cut off has no cap.
  void add_intervals(const CurvePoint& point, std::string_view colour) {
    const Sample& at = point.sample;
    svg_ += R"(<g opacity=".55">)" + segment(x(at.x), y(at.low), x(at.x), y(at.high), colour) +
            segment(x(at.x - point.x_margin), y(at.mean), x(at.x + point.x_margin), y(at.mean), colour);
    for (const double end : {at.low, at.high})
      if (at.low < at.high && end > vertical_.scale.min && end < vertical_.scale.max)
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
      const std::string tooltip = fmt::format("{:.8g}: {:.6g}", at.x, at.mean);
      const bool is_crossed =
          std::ranges::count(curve.crossed, static_cast<std::size_t>(&point - curve.points.data())) > 0;
      svg_ += is_crossed ? cross(x(at.x), y(at.mean), colour_of(curve), tooltip)
                         : marker(curve, x(at.x), y(at.mean), tooltip);
    }
  }

  void add_dots(const Curve& curve, const std::string& path) {
    svg_ += fmt::format(R"(<path d="{}" stroke="{}" stroke-width="3.5" stroke-linecap="round" opacity=".8"/>)", path,
                        colour_of(curve));
  }

  // One dot per pixel bounds the size of a long run's page.
  void add_scatter(const Curve& curve) {
    std::set<std::pair<int, int>> pixels;
    for (const auto& [at, margin] : curve.points) pixels.emplace(std::lround(x(at.x)), std::lround(y(at.mean)));
    std::string path;
    for (const auto& [column, row] : pixels) path += fmt::format("M{} {}h0", column, row);
    add_dots(curve, path);
  }

  const CurveChart& chart_;
  Axis horizontal_;
  Axis vertical_;
  double left_ = 80;
  double top_ = 8;
  double bottom_ = 0;
  std::string svg_;
};

}  // namespace

std::string draw_curves(const CurveChart& chart) {
  return CurveDrawing(chart).draw();
}

}  // namespace parley::explain::chart
