#include "explain/views/page_frame.hpp"

#include <cctype>
#include <fmt/format.h>

#include "explain/views/html.hpp"
#include "support/lenient_json.hpp"

namespace parley::explain {
namespace {

constexpr std::string_view kPageStyle = R"(
:root{color-scheme:light dark;--ink:#1b1f24;--dim:#667080;--line:#d5dae1;--ground:#fff;--good:#1a7f37;--bad:#c5221f;
--open:#9a6700;--wave:#3568c0}
@media(prefers-color-scheme:dark){:root{--ink:#e6e9ee;--dim:#98a2b3;--line:#394150;--ground:#14171c;--good:#4cc26a;
--bad:#ff7b72;--open:#e3b341;--wave:#79a8ff}}
*{box-sizing:border-box}body{margin:0 auto;max-width:60rem;padding:1rem;font:16px/1.45 system-ui,sans-serif;
color:var(--ink);background:var(--ground)}
h1{font-size:1.4rem}h2{font-size:1.1rem;margin-top:2rem}
.scroll{overflow-x:auto}table{border-collapse:collapse;width:100%;font-size:.92rem}
th,td{text-align:left;white-space:nowrap;padding:.35rem .6rem;border-bottom:1px solid var(--line);vertical-align:top}
td.number{text-align:right;font-variant-numeric:tabular-nums}
.holds{color:var(--good);font-weight:600}.violated{color:var(--bad);font-weight:600}
.unknown{color:var(--open);font-weight:600}.dim{color:var(--dim)}
.result{margin:.8rem 0;padding:0 .8rem;border-left:3px solid var(--line);overflow-wrap:anywhere}
.result p{margin:.2rem 0}.result p+p{font-size:.88rem}.gap{color:var(--open)}
td.note{color:var(--dim);white-space:normal;min-width:14rem}
pre{overflow-x:auto;background:color-mix(in srgb,var(--line) 35%,transparent);padding:.7rem;font-size:.82rem}
svg{width:100%;min-width:34rem;height:auto;font-family:system-ui,sans-serif}
svg .life{stroke:var(--line);stroke-width:2}svg .badlife{stroke:var(--bad);stroke-dasharray:4 4}
svg .name{font-size:14px;text-anchor:middle;fill:var(--ink)}svg .bad{fill:var(--bad)}
svg .message{stroke:var(--wave);stroke-width:1.2;opacity:.65}svg .badmessage{stroke:var(--bad);stroke-dasharray:4 3}
svg .tip{fill:var(--wave)}svg .dot{fill:var(--ink)}svg .out{fill:var(--good)}
svg .label{font-size:10px;fill:var(--ink)}svg .count{font-size:11px;font-weight:600;fill:var(--ink)}
)";

double seconds_of_verdict(const nlohmann::json& verdict) {
  const auto found = verdict.find("seconds");
  return found != verdict.end() && found->is_number() ? found->get<double>() : 0;
}

std::string verdict_rows(const nlohmann::json& result) {
  std::string rows;
  for (const nlohmann::json& verdict : result.value("verdicts", nlohmann::json::array())) {
    const std::string word = support::text_or_empty(verdict, "verdict");
    rows += fmt::format(R"(<tr><td>{}</td><td class="{}">{}</td><td>{}</td><td>{}</td>)"
                        R"(<td class="number">{:.3f} s</td><td class="note">{}</td></tr>)",
                        escape_html(support::text_or_empty(result, "verb")), escape_html(word), escape_html(word),
                        escape_html(support::text_or_empty(verdict, "property")),
                        escape_html(support::text_or_empty(verdict, "strength")), seconds_of_verdict(verdict),
                        escape_html(support::text_or_empty(verdict, "note")));
    rows += '\n';
  }
  return rows;
}

}  // namespace

std::string verdict_table(const std::vector<nlohmann::json>& results) {
  std::string rows;
  for (const nlohmann::json& result : results) rows += verdict_rows(result);
  return "<h2>Verdicts</h2><div class=scroll><table><thead><tr><th>verb</th><th>verdict</th><th>property</th>"
         "<th>strength</th><th>time</th><th>note</th></tr></thead><tbody>\n" +
         rows + "</tbody></table></div>\n";
}

std::string page_url(const std::string& path) {
  std::string url;
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain = std::isalnum(byte) != 0 || c == '/' || c == '.' || c == '-' || c == '_';
    url += is_plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return url;
}

std::string bare_page_html(const std::string& title, std::string_view style, const std::string& body) {
  return fmt::format(
      "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" content=\""
      "width=device-width, initial-scale=1\"><title>{}</title><style>{}</style></head><body>\n{}</body></html>\n",
      escape_html(title), style, body);
}

std::string page_html(const std::string& title, const std::string& body) {
  return bare_page_html(title, kPageStyle, "<h1>" + escape_html(title) + "</h1>\n" + body);
}

std::string viewer_name(const std::filesystem::path& trace_file) {
  return trace_file.stem().stem().string() + ".html";
}

}  // namespace parley::explain
