#include "targets/servers/run_page.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"
#include "net/foreign/json_scan.hpp"

namespace parley::targets {
namespace {

using servers::seconds_of;

struct RunRow {
  servers::Time time = 0;
  std::string_view kind;
  std::string node;
  std::string text;
  bool is_evidence = false;
};

constexpr const char* kRunPageScript = R"(<style>
.rows td{font:12px/1.4 monospace;padding:1px 8px 1px 0;vertical-align:top;white-space:nowrap}
.rows td:last-child{white-space:pre-wrap;overflow-wrap:anywhere;width:100%}
.rows .fault,.rows .process{color:var(--open);font-weight:bold}.rows .error{color:var(--bad)}
.rows .request,.rows .reply{color:var(--wave)}
#log{max-height:70vh;overflow:auto;position:relative}#evidence{max-height:35vh;overflow:auto}
#log [id^=at]{background:#e5484d30}#log :target{outline:1px solid var(--bad)}
#filter{padding:8px 0}#filter label{margin-right:1em;white-space:nowrap}
</style><script>
const rows = [...document.getElementById('rows').rows], filter = document.getElementById('filter');
filter.oninput = () => {
  const off = [...filter.querySelectorAll('[type=checkbox]:not(:checked)')].map(box => box.name);
  const text = filter.querySelector('[type=search]').value;
  for (const row of rows)
    row.hidden = row.className != 'fault' && !row.id &&
        (off.includes(row.className) || off.includes(row.cells[1].textContent) || !row.textContent.includes(text));
};
const log = document.getElementById('log');
const show = row => row && log.scrollTo(0, row.offsetTop - log.clientHeight / 4);
if (!location.hash) show(rows.findLast(row => row.id) ?? rows.find(row => row.className == 'fault'));
const lanes = document.getElementById('lanes');
lanes.onclick = click => {
  const x = new DOMPoint(click.clientX, 0).matrixTransform(lanes.getScreenCTM().inverse()).x;
  show(rows.find(row => !row.hidden && row.cells[0].textContent >= x / 1000 * lanes.dataset.seconds));
  log.scrollIntoView({block: 'nearest'});
};
</script>)";

// In the order of Event::Kind.
constexpr std::array<std::string_view, 6> kRowKinds{"log", "client", "process", "request", "reply", "error"};

std::vector<RunRow> rows_of(const servers::Run& run) {
  constexpr std::size_t kLongestRow = 4000;
  std::vector<RunRow> rows;
  for (const servers::StruckFault& fault : run.faults)
    if (fault.until > fault.from && seconds_of(fault.until) <= run.metrics.at("cluster_seconds"))
      rows.push_back({fault.until, "fault", "", "end of " + fault.text});
  for (const servers::Event& event : run.events) {
    std::string text = event.text;
    std::ranges::replace(text, '\t', ' ');
    rows.push_back({event.time, kRowKinds.at(static_cast<std::size_t>(event.kind)), fmt::format("n{}", event.node),
                    foreign::excerpt(text, kLongestRow), event.is_evidence});
  }
  for (const servers::StruckFault& fault : run.faults) rows.push_back({fault.from, "fault", "", fault.text});
  std::ranges::stable_sort(rows, {}, &RunRow::time);
  return rows;
}

// A lane above those of the nodes.
std::string outage_lane(const servers::Run& run, double run_seconds) {
  constexpr double kShortestShown = 0.5;
  std::string svg;
  for (const servers::Outage& outage : run.outages)
    if (const double seconds = seconds_of(outage.until - outage.from); seconds >= kShortestShown)
      svg += fmt::format(
          "<svg class=outage x={0:.1f} y=-22 width={1:.1f} height=18><title>no update succeeded for {2:.2f} s</title>"
          "<rect width=100% height=18 fill=var(--bad) opacity=.35 /><text x=3 y=13>{2:.1f} s outage</text></svg>",
          1000 * seconds_of(outage.from) / run_seconds, 1000 * seconds / run_seconds, seconds);
  return svg;
}

std::string lanes_of(const servers::Run& run, std::uint32_t nodes) {
  constexpr std::uint32_t kLane = 40;
  const double seconds = std::max(run.metrics.at("cluster_seconds"), 0.001);
  const auto x_of = [seconds](servers::Time time) { return std::min(1000 * seconds_of(time) / seconds, 1000.0); };
  std::string svg =
      fmt::format(R"(<svg id=lanes data-seconds={} viewBox="-40 -24 1080 {}" fill=currentColor font-size=12 )"
                  R"(style="width:100%;cursor:pointer">)",
                  seconds, nodes * kLane + 44);
  svg += outage_lane(run, seconds);
  for (std::uint32_t node = 0; node < nodes; ++node)
    svg += fmt::format("<text x=-36 y={}>n{}</text>", node * kLane + 28, node);
  for (int x = 0; x <= 1000; x += 200)
    svg += fmt::format("<text x={} y={} text-anchor=middle>{:.1f} s</text>", x, nodes * kLane + 14, seconds * x / 1000);
  for (const servers::StruckFault& fault : run.faults)
    for (const std::uint32_t node : fault.nodes)
      svg += fmt::format(
          "<rect x={0:.1f} y={1} width={2:.1f} height=36 fill=var(--open) opacity=.25><title>{3}</title></rect>"
          "<text x={0:.1f} y={1} dx=3 dy=12>{4}</text>",
          x_of(fault.from), node * kLane, 2 + x_of(fault.until) - x_of(fault.from), explain::escape_html(fault.text),
          explain::escape_html(fault.text.substr(0, fault.text.find(' '))));
  for (const auto kind : {servers::Event::Kind::kServed, servers::Event::Kind::kError}) {
    svg += fmt::format("<path stroke=var(--{}) d=\"", kind == servers::Event::Kind::kError ? "bad" : "wave");
    for (const servers::Event& event : run.events)
      if (event.kind == kind) svg += fmt::format("M{:.1f} {}v16", x_of(event.time), event.node * kLane + 16);
    svg += "\"/>";
  }
  std::map<servers::CallId, servers::Time> replies;
  for (const servers::Event& event : run.events)
    if (event.is_evidence && event.kind > servers::Event::Kind::kRequest) replies[event.call] = event.time;
  for (const servers::Event& event : run.events) {
    if (!event.is_evidence || event.kind > servers::Event::Kind::kRequest) continue;
    const servers::Time end = replies.contains(event.call) ? replies[event.call] : event.time;
    svg += fmt::format(
        "<rect class=mark x={:.1f} y={} width={:.1f} height=24 rx=4 fill=var(--bad) fill-opacity=.3 "
        "stroke=var(--bad) stroke-width=2><title>{}</title></rect>",
        x_of(event.time) - 4, event.node * kLane + 12, 8 + x_of(end) - x_of(event.time),
        explain::escape_html(foreign::excerpt(event.text)));
  }
  return svg +
         "</svg><p class=dim>Each stroke is a reply; errors are red, and boxes mark the evidence. "
         "In an outage no update succeeds. Click to go to that time.</p>\n";
}

std::string row_html(const RunRow& row, const std::string& attributes, const std::string& time) {
  return fmt::format("<tr class={0}{1}><td>{2}<td>{3}<td>{0}<td>{4}</tr>\n", row.kind, attributes, time, row.node,
                     explain::escape_html(row.text));
}

// The rows that show the violation, among the faults. Each links to its place in the whole log.
std::string evidence_of(const std::vector<RunRow>& rows) {
  if (std::ranges::none_of(rows, &RunRow::is_evidence)) return {};
  std::string html = "<h2>Evidence</h2><div id=evidence><table class=rows>\n";
  for (std::size_t index = 0; index < rows.size(); ++index) {
    const std::string time = fmt::format("{:.6f}", seconds_of(rows[index].time));
    if (rows[index].kind == "fault") html += row_html(rows[index], "", time);
    if (rows[index].is_evidence) html += row_html(rows[index], "", fmt::format("<a href=#at{}>{}</a>", index, time));
  }
  return html + "</table></div><h2>The whole run</h2>\n";
}

}  // namespace

std::string servers_page(const servers::Run& run, std::uint32_t nodes, const std::string& title,
                         const std::vector<std::string>& summary) {
  const std::vector<RunRow> rows = rows_of(run);
  std::string body = "<pre style=\"white-space:pre-wrap\">" +
                     explain::escape_html(fmt::format("{}", fmt::join(summary, "\n"))) + "</pre>\n" +
                     lanes_of(run, nodes) + evidence_of(rows) + "<div id=filter>";
  std::vector<std::string> boxes(kRowKinds.begin(), kRowKinds.end());
  for (std::uint32_t node = 0; node < nodes; ++node) boxes.push_back(fmt::format("n{}", node));
  for (const std::string& name : boxes)
    body += fmt::format("<label><input type=checkbox name={0} checked> {0}</label> ", name);
  body += "<input type=search placeholder=Filter aria-label=Filter></div><div id=log><table id=rows class=rows>\n";
  for (std::size_t index = 0; index < rows.size(); ++index)
    body += row_html(rows[index], rows[index].is_evidence ? fmt::format(" id=at{}", index) : "",
                     fmt::format("{:.6f}", seconds_of(rows[index].time)));
  return explain::page_html(title, body + "</table></div>\n" + kRunPageScript);
}

std::string servers_log(const servers::Run& run) {
  std::string text;
  for (const RunRow& row : rows_of(run))
    text += fmt::format("{:10.6f} {:3} {:7} {}\n", seconds_of(row.time), row.node, row.kind, row.text);
  return text;
}

}  // namespace parley::targets
