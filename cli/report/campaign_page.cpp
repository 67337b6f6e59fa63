#include "cli/report/campaign_page.hpp"

#include <fmt/format.h>

#include "experiment/glance.hpp"
#include "explain/views/chart.hpp"
#include "explain/views/frame.hpp"
#include "explain/views/html.hpp"
#include "explain/views/page_frame.hpp"
#include "support/document_file.hpp"
#include "support/lenient_json.hpp"
#include "verbs/command/verb_table.hpp"

namespace parley::cli {
namespace {

std::string group_row(const driver::Group& group) {
  std::string links;
  for (const std::string& file : group.files)
    links += fmt::format("<a href=\"./{}\">{}</a> ", explain::page_url(file),
                         file.ends_with(".html") ? "page" : explain::escape_html(file.substr(file.find('.') + 1)));
  const char* standing = !group.is_violation ? "undecided" : group.is_known ? "known" : "new";
  return fmt::format(
      "<tr><td class={}>{}{}<td class=note><code>{}</code><td class=number>{}<td class=number>{}"
      "<td class=number>{}<td>{}\n",
      group.is_new_finding() ? "violated" : "unknown", standing, group.is_shrunk ? "" : ", not shrunk",
      explain::escape_html(group.cause.line()), group.count, group.first_run, group.last_run, links);
}

std::string groups_section(const driver::Journal& journal) {
  if (journal.groups.empty()) return "<h2>Findings</h2><p>None.</p>\n";
  std::string rows;
  for (const driver::Group& group : journal.groups) rows += group_row(group);
  return "<h2>Findings</h2><div class=scroll><table><tr><th><th>cause<th>count<th>first run<th>last run<th>example\n" +
         rows +
         "</table></div><p class=dim>A cause is a property, and what the example needs to violate it. To accept a "
         "finding, copy its cause to the file of <code>--known</code>.</p>\n";
}

std::string growth_section(const driver::Journal& journal) {
  if (journal.growth.empty()) return {};
  explain::chart::Series series{journal.feature_name, {}};
  const auto add = [&](std::uint64_t runs, std::size_t features) {
    const auto value = static_cast<double>(features);
    series.samples.push_back({static_cast<double>(runs), value, value, value});
  };
  add(0, 0);
  for (const auto& [runs, features] : journal.growth) add(runs, features);
  if (journal.total.runs > journal.last_new_run()) add(journal.total.runs, journal.features.size());
  return fmt::format(
      "<h2>Does the search still reach anything new?</h2><p>{}: {}.</p>\n{}", journal.is_growing() ? "Yes" : "No",
      explain::escape_html(growth_text(journal)),
      explain::chart::figure(explain::chart::lines({{journal.feature_name}, {"runs"}, {}, {series}}), "growth"));
}

nlohmann::json result_in(const driver::Journal& journal) {
  nlohmann::json result = journal.details;
  result.update(
      {{"verb", "attack"}, {"file", journal.title}, {"verdicts", journal.verdicts}, {"metrics", journal.metrics}});
  result["strength"] = strength_name(Strength::kSampled);
  return result;
}

}  // namespace

std::string growth_text(const driver::Journal& journal) {
  if (journal.features.size() >= driver::Journal::kMostFeatures)
    return fmt::format("{} are no longer counted since run {}", journal.feature_name, journal.last_new_run());
  return fmt::format("the last new {} came by run {} of {}", journal.feature_name, journal.last_new_run(),
                     journal.total.runs);
}

std::string campaign_page(const driver::Journal& journal, const nlohmann::json& result) {
  std::string body = fmt::format("<p class=dim>{} in {}.{}</p>\n", counted(journal.total.runs, "run"),
                                 rough_duration(journal.total.seconds),
                                 journal.verdicts.empty() ? " The campaign had not ended when this was written." : "");
  const nlohmann::json shown = result.is_null() ? result_in(journal) : result;
  body += explain::frame_html(shown) + groups_section(journal) + growth_section(journal);
  if (!journal.verdicts.empty()) body += explain::verdict_table({shown});
  if (!journal.lines.empty()) body += "<h2>What was reached</h2>\n";
  for (const std::string& line : journal.lines) body += "<p>" + explain::escape_html(line) + "</p>\n";
  return explain::page_html("Campaign: " + journal.title, body);
}

void add_campaigns(const std::filesystem::path& folder, Page& page) {
  const bool has_result = std::ranges::any_of(page.results, [](const nlohmann::json& result) {
    return verbs::verb_row(support::text_or_empty(result, "verb")).has(verbs::VerbRow::kCampaign);
  });
  for (const std::filesystem::path& file : journals_in(folder)) {
    const driver::Journal journal = driver::parse_journal(support::read_file(file), file);
    if (!has_result) page.results.push_back(result_in(journal));
    page.links.push_back({"The campaign on " + journal.title, file.stem().string() + ".html"});
    for (const driver::Group& group : journal.groups)
      if (!group.files.empty() && !group.files.front().ends_with(".trace.jsonl"))
        page.stories.push_back({group.files.front(), group.lines});
  }
}

std::vector<std::filesystem::path> journals_in(const std::filesystem::path& folder) {
  return experiment::files_named(folder, "campaign?(-point+([0-9])).journal");
}

std::string rough_duration(double seconds) {
  if (seconds < 120) return fmt::format("{:.{}f} s", seconds, seconds < 10 ? 1 : 0);
  return seconds < 7200 ? fmt::format("{:.0f} min", seconds / 60) : fmt::format("{:.1f} h", seconds / 3600);
}

}  // namespace parley::cli
