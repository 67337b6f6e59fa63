#include "targets/histories/anomaly_page.hpp"

#include <fmt/format.h>
#include <set>

#include "explain/views/html.hpp"

namespace parley::targets {
namespace {

constexpr std::string_view kAnomalyStyle = R"(<style>
.txn{border:1.5px solid var(--ink);border-radius:.5rem;padding:.4rem .7rem;max-width:42rem;overflow-wrap:anywhere}
.txn+.txn{margin-top:.6rem}.txn code{display:inline-block;margin:.15rem .3rem .15rem 0;padding:.05rem .4rem;
border-radius:.25rem;background:color-mix(in srgb,var(--line) 50%,transparent)}
.ww{--edge:var(--bad)}.wr{--edge:var(--good)}.rw{--edge:var(--wave)}.process,.realtime{--edge:var(--open)}
.cycle{position:relative;margin:1rem 0 1.5rem;padding-left:2rem}
.cycle::before{content:"";position:absolute;inset:1.4rem auto 0 0;width:1.6rem;border:2px solid var(--edge);
border-right:0}
.cycle::after{content:"";position:absolute;left:calc(2rem - 10px);top:calc(1.4rem - 5px);border:6px solid transparent;
border-left:10px solid var(--edge)}
.edge{position:relative;margin-left:2rem;padding:.9rem 0 .9rem .9rem;border-left:2px solid var(--edge)}
.edge b{color:var(--edge);margin-right:.3rem}
.edge::after{content:"";position:absolute;left:-7px;bottom:-6px;border:6px solid transparent;
border-top:10px solid var(--edge)}
.edge:last-child::after{left:-3rem;bottom:0;width:3rem;border:0;border-bottom:2px solid var(--edge)}
</style>)";

std::string escaped_text(const nlohmann::json& text) {
  return explain::escape_html(text.get_ref<const std::string&>());
}

std::string transaction_box(const nlohmann::json& anomaly, const std::string& name) {
  const nlohmann::json& transaction = anomaly.at("transactions").at(name);
  std::string steps;
  for (const nlohmann::json& step : transaction.at("steps")) steps += "<code>" + escaped_text(step) + "</code>";
  return fmt::format("<div class=txn><b>{}</b> <span class=dim>{}</span><br>{}</div>\n", explain::escape_html(name),
                     escaped_text(transaction.at("origin")), steps);
}

std::string cycle_html(const nlohmann::json& anomaly, const nlohmann::json& cycle) {
  const std::string assumed = escaped_text(cycle.at("assumes"));
  std::string html =
      fmt::format("<p>{}ach transaction must precede the next:</p><div class=\"cycle {}\">",
                  assumed.empty() ? "E" : assumed + ", e", escaped_text(cycle.at("edges").back().at("kind")));
  for (const nlohmann::json& edge : cycle.at("edges"))
    html += transaction_box(anomaly, edge.at("from")) + fmt::format("<div class=\"edge {0}\"><b>{0}</b> {1}</div>\n",
                                                                    escaped_text(edge.at("kind")),
                                                                    escaped_text(edge.at("reason")));
  return html + "</div>\n";
}

}  // namespace

std::string anomalies_html(const nlohmann::json& anomalies) {
  constexpr std::size_t kMaxCycles = 50;
  std::string html(kAnomalyStyle);
  for (const nlohmann::json& anomaly : anomalies) {
    html += fmt::format("<h2><span class=violated>{}</span>: {}</h2>\n", escaped_text(anomaly.at("name")),
                        escaped_text(anomaly.at("summary")));
    const nlohmann::json& cycles = anomaly.at("cycles");
    std::set<std::string> in_cycles;
    for (const nlohmann::json& cycle : cycles)
      for (const nlohmann::json& edge : cycle.at("edges")) in_cycles.insert(edge.at("from").get<std::string>());
    for (const auto& transaction : anomaly.at("transactions").items())
      if (!in_cycles.contains(transaction.key())) html += transaction_box(anomaly, transaction.key());
    if (cycles.size() > 1)
      html += fmt::format("<p>Every order of the writes gives one of {} cycles.</p>", cycles.size());
    for (std::size_t at = 0; at < std::min(cycles.size(), kMaxCycles); ++at) html += cycle_html(anomaly, cycles[at]);
    if (cycles.size() > kMaxCycles) html += "<p>The file of --json has the others.</p>\n";
  }
  return html;
}

}  // namespace parley::targets
