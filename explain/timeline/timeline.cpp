#include "explain/timeline/timeline.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <vector>

#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"

namespace parley::explain {
namespace {

struct TimelineBar {
  const history::KvOperation* operation = nullptr;
  bool conflicts = false;
  std::size_t first = 0;  // columns
  std::size_t last = 0;

  bool is_pending() const { return operation->outcome == history::Outcome::kPending; }
};

struct Timeline {
  std::vector<TimelineBar> bars;
  std::size_t columns = 0;
  std::string omission;  // empty if all operations are drawn
};

Timeline lay_out_timeline(const history::Violation& violation, std::size_t max_bars) {
  Timeline timeline;
  std::vector<TimelineBar>& bars = timeline.bars;
  for (const bool conflicts : {true, false})  // conflicting operations first, then the latest others
    for (std::size_t at = violation.operations.size(); at-- > 0 && bars.size() < max_bars;)
      if (violation.conflicts[at] == conflicts) bars.push_back({&violation.operations[at], conflicts});
  std::sort(bars.begin(), bars.end(), [](const auto& a, const auto& b) { return a.operation < b.operation; });
  if (const std::size_t omitted = violation.operations.size() - bars.size(); omitted > 0)
    timeline.omission = fmt::format("{} more operations are in the counterexample file.", omitted);
  // At equal times invocations come first, because operations that touch are concurrent.
  std::vector<std::pair<std::uint64_t, bool>> events;
  for (const TimelineBar& bar : bars)
    events.insert(events.end(), {{bar.operation->invoked, false}, {bar.operation->returned, true}});
  std::sort(events.begin(), events.end());
  events.erase(std::unique(events.begin(), events.end()), events.end());
  const auto column = [&](std::pair<std::uint64_t, bool> event) {
    return static_cast<std::size_t>(std::lower_bound(events.begin(), events.end(), event) - events.begin());
  };
  for (TimelineBar& bar : bars) {
    bar.first = column({bar.operation->invoked, false});
    bar.last = column({bar.operation->returned, true});
  }
  timeline.columns = events.size();
  return timeline;
}

std::string operation_label(const history::KvOperation& operation, std::size_t max_bytes) {
  using history::Function;
  const auto shown = [&](std::string_view value) { return history::printable_value(value, max_bytes); };
  if (operation.function == Function::kRead) return "read " + shown(operation.observed.value_or(""));
  std::string label = operation.function == Function::kWrite ? "write " : "append ";
  if (operation.function == Function::kCas) label = "cas " + shown(operation.expected) + " -> ";
  label += shown(operation.value);
  if (operation.outcome == history::Outcome::kPending) label += ", no response";
  if (operation.outcome == history::Outcome::kMismatch) label += ", failed";
  if (operation.outcome == history::Outcome::kFailed) label += ", refused";
  if (operation.observed && (operation.outcome != history::Outcome::kOk || *operation.observed != operation.value))
    label += ", saw " + shown(*operation.observed);
  return label;
}

std::string operation_origin(const history::KvOperation& operation) {
  const std::string client = fmt::format("client {}", operation.client);
  return operation.line == 0 ? client : fmt::format("{}, line {}", client, operation.line);
}

constexpr std::string_view kTimelineStyle = R"(<style>
body { overflow-wrap: anywhere }
ol { padding: 0 }
li { display: grid; grid-template-columns: 2fr 3fr; gap: 1rem; align-items: center; padding: .4rem 0;
     border-top: 1px solid #8884 }
small { display: block; opacity: .75 }
.bar { height: 1.1rem; border-radius: 3px; background: #4878b0 }
.pending .bar { background: linear-gradient(to right, #4878b0, #4878b022) }
.conflict .bar { background: #d0392b }
.conflict code { font-weight: bold }
</style>
)";

}  // namespace

std::string timeline_text(const history::Violation& violation) {
  const Timeline timeline = lay_out_timeline(violation, 12);
  std::string text = "  No order explains the operations marked *:";
  for (const TimelineBar& bar : timeline.bars) {
    std::string lane(2 * timeline.columns, ' ');
    std::fill(&lane[2 * bar.first], &lane[2 * bar.last], bar.is_pending() ? '.' : '-');
    lane[2 * bar.first] = '[';
    lane[2 * bar.last] = bar.is_pending() ? '>' : ']';
    text += fmt::format("\n  {} {} {} ({})", lane, bar.conflicts ? '*' : ' ', operation_label(*bar.operation, 32),
                        operation_origin(*bar.operation));
  }
  return timeline.omission.empty() ? text : text + "\n  " + timeline.omission;
}

std::string timeline_html(const history::Violation& violation, std::string_view title) {
  const Timeline timeline = lay_out_timeline(violation, 60);
  const std::string& key = violation.operations.front().key;
  std::string page =
      std::string(kTimelineStyle) +
      "<p>Each operation must take effect within its bar; time runs to the right, not to scale. No order explains the "
      "red operations, marked *. The blue ones are the updates they depend on.</p>\n<ol>\n";
  const double percent = 100.0 / static_cast<double>(timeline.columns - 1);
  for (const TimelineBar& bar : timeline.bars)
    page += fmt::format(
        "<li class=\"{}{}\"><div><code>{}{}</code><small>{}</small></div>"
        "<div class=\"bar\" style=\"margin-left:{:.2f}%;width:{:.2f}%\"></div></li>\n",
        bar.conflicts ? "conflict" : "", bar.is_pending() ? "pending" : "", bar.conflicts ? "* " : "",
        escape_html(operation_label(*bar.operation, 1000)), operation_origin(*bar.operation),
        percent * static_cast<double>(bar.first), percent * static_cast<double>(bar.last - bar.first));
  return page_html(
      fmt::format("Not linearizable: {}{}", title, key.empty() ? "" : ", key " + history::printable_value(key, 200)),
      page + "</ol>\n<p>" + timeline.omission + "</p>");
}

}  // namespace parley::explain
