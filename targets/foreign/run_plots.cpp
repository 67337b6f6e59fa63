#include "targets/foreign/run_plots.hpp"

#include <fmt/format.h>
#include <map>

#include "explain/views/curves.hpp"

namespace parley::targets {
namespace {

class RunPlots {
 public:
  RunPlots(const foreign::RunRecord& record, const foreign::Instance& instance)
      : record_(record), begin_(record.calls.front().asked), seconds_(std::max(seconds_at(record.end), 0.001)) {
    constexpr std::array<std::size_t, 4> kCoolColours{0, 2, 6, 5};
    constexpr std::size_t kRed = 1;
    constexpr std::size_t kAmber = 4;
    std::map<std::pair<foreign::Completion, std::string_view>, std::vector<const foreign::RecordedCall*>> groups;
    for (const foreign::RecordedCall& call : record.calls) {
      const bool is_ok = call.completion == foreign::Completion::kOk;
      const char* const failure = call.completion == foreign::Completion::kFail ? "failed" : "outcome unknown";
      groups[{call.completion, is_ok ? type_of(instance.workload, call.request.function) : failure}].push_back(&call);
    }
    for (auto& [group, calls] : groups) {
      const std::array colours{kCoolColours.at(series_.size() % kCoolColours.size()), kRed, kAmber};
      const std::string name = fmt::format("{} ({})", group.second, calls.size());
      series_.push_back({name, colours.at(static_cast<std::size_t>(group.first)), std::move(calls)});
    }
  }

  std::string latency() const {
    const auto ms_of = [](const foreign::RecordedCall& call) {
      return static_cast<double>(call.answered.value_or(call.asked) - call.asked) / 1000;
    };
    std::vector<double> decades{0.01, 0.1, 1, 10};
    for (const foreign::RecordedCall& call : record_.calls)
      while (decades.back() < ms_of(call)) decades.push_back(10 * decades.back());
    const double no_reply = 10 * decades.back();
    explain::chart::CurveChart plot = frame({"Latency", "ms"});
    plot.y_axis = explain::chart::axis_of({decades.front(), 2 * no_reply, true}, decades);
    plot.y_axis->ticks.push_back({no_reply, "no reply"});
    for (const Series& series : series_) {
      plot.curves.push_back({.name = series.name, .colour = series.colour, .is_scatter = true});
      for (const foreign::RecordedCall* call : series.calls)
        plot.curves.back().points.push_back({{seconds_at(call->asked), call->answered ? ms_of(*call) : no_reply}});
    }
    return section(plot, "latency");
  }

  std::string rate() const {
    const std::size_t bins = std::clamp<std::size_t>(record_.calls.size() / 25, 2, 60);
    const double width = seconds_ / static_cast<double>(bins);
    explain::chart::CurveChart plot = frame({"Requests per second"});
    double most = 0;
    for (const Series& series : series_) {
      explain::chart::Curve curve{series.name, series.colour};
      for (std::size_t bin = 0; bin < bins; ++bin) curve.points.push_back({{(static_cast<double>(bin) + 0.5) * width}});
      for (const foreign::RecordedCall* call : series.calls) {
        const auto bin = static_cast<std::size_t>(seconds_at(call->answered.value_or(call->asked)) / width);
        most = std::max(most, curve.points[std::min(bin, bins - 1)].sample.mean += 1 / width);
      }
      plot.curves.push_back(std::move(curve));
    }
    plot.y_axis = explain::chart::axis_of({0, 1.1 * most});
    return section(plot, "rate");
  }

 private:
  struct Series {
    std::string name;
    std::size_t colour = 0;
    std::vector<const foreign::RecordedCall*> calls;
  };

  double seconds_at(foreign::Microseconds time) const {
    return static_cast<double>(std::clamp(time, begin_, record_.end) - begin_) / 1e6;
  }

  explain::chart::CurveChart frame(const explain::chart::Quantity& value) const {
    explain::chart::CurveChart plot{.value = value, .x = {"Time", "s"}, .is_timeline = true};
    plot.x_axis = explain::chart::axis_of({0, seconds_});
    for (const foreign::FaultSpan& fault : record_.faults)
      plot.spans.push_back(
          {seconds_at(fault.from), seconds_at(fault.until), fault.text.substr(0, fault.text.find(':')), fault.text});
    return plot;
  }

  static std::string section(const explain::chart::CurveChart& plot, const std::string& file) {
    return "<h2>" + plot.value.label() + "</h2>" + explain::chart::figure(explain::chart::draw_curves(plot), file);
  }

  const foreign::RunRecord& record_;
  foreign::Microseconds begin_;
  double seconds_;
  std::vector<Series> series_;
};

}  // namespace

std::string run_plots(const foreign::RunRecord& record, const foreign::Instance& instance) {
  const RunPlots plots(record, instance);
  return plots.latency() + plots.rate();
}

}  // namespace parley::targets
