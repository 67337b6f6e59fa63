#include "cli/report/matrix/verdict_matrix.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "support/lenient_json.hpp"
#include "verbs/command/verb_table.hpp"

namespace parley::cli {
namespace {

using support::text_or_empty;

// Empty if it is missing.
std::string result_count(const nlohmann::json& result, const char* metric) {
  const auto metrics = result.find("metrics");
  if (metrics == result.end() || !metrics->contains(metric) || !metrics->at(metric).is_number()) return "";
  return fmt::format("{:.0f}", metrics->at(metric).get<double>());
}

std::string exploration_scope(const nlohmann::json& result) {
  const std::string states = result_count(result, "states");
  if (const std::string bound = result_count(result, "departures"); !bound.empty())
    return fmt::format("every run with at most {} departures from the timely, honest one; not a full search", bound);
  if (text_or_empty(result, "strength") == "bounded")
    return fmt::format("the schedules of a small instance up to a bound ({} states); see its limits", states);
  // A result of release 0.6 or earlier has no strength and no reasons, but only notes.
  const auto says = [&](const nlohmann::json& verdict, const char* member, const char* value, const char* note) {
    return verdict.contains(member) ? verdict[member] == value : text_or_empty(verdict, "note").starts_with(note);
  };
  const auto is_exhausted = [&](const nlohmann::json& one) { return says(one, "strength", "exhaustive", "exhausted"); };
  const auto is_settled = [&](const nlohmann::json& one) {
    return is_exhausted(one) || says(one, "reason", "never_tested", "never tested");
  };
  const nlohmann::json& verdicts = support::member_or_null(result, "verdicts");
  if (std::ranges::none_of(verdicts, is_exhausted) || !std::ranges::all_of(verdicts, is_settled))
    return fmt::format("{} states of a small instance; not a full search", states);
  return fmt::format("every {}schedule of a small instance, within its budgets ({} states)",
                     text_or_empty(result, "timing") == "timed" ? "timed " : "", states);
}

// Empty for a verb that is no engine.
std::string engine_scope(const nlohmann::json& result, const VerdictMatrix::Column& column) {
  const std::string runs = result_count(result, "runs");
  const std::map<std::string, std::string> scopes{
      {"verify", "the model, not the code, for every size that the model allows"},
      {"explore", exploration_scope(result)},
      {"simulate", runs + " random runs with the experiment's network and faults"},
      {"attack", runs + " runs with adversarial faults and schedules"},
      {"up", "one run of real processes over TCP"},
      {"conform", "the recorded runs, checked step by step against the model"}};
  const auto scope = scopes.find(column.verb);
  if (scope == scopes.end()) return "";
  if (!column.cells.empty()) return scope->second;
  const std::string reason = text_or_empty(result, "not_applicable");
  return reason.empty() ? "nothing" : "not applicable: " + reason;
}

// A model's specification shares a row with the property of its name, unless another model has that name too.
std::string matrix_row_of(const std::string& verb, const std::string& property, const nlohmann::json& verdicts) {
  const auto bare = [](const std::string& name) { return name.substr(name.find('.') + 1); };
  const auto is_namesake = [&](const nlohmann::json& other) {
    return bare(text_or_empty(other, "property")) == bare(property);
  };
  return verb == "verify" && std::count_if(verdicts.begin(), verdicts.end(), is_namesake) == 1 ? bare(property)
                                                                                               : property;
}

void add_matrix_column(const nlohmann::json& result, VerdictMatrix& matrix, std::vector<std::string>& rows) {
  VerdictMatrix::Column& column = matrix.columns.emplace_back();
  column.verb = text_or_empty(result, "verb");
  const std::string bound = result_count(result, "departures");
  const nlohmann::json verdicts = result.value("verdicts", nlohmann::json::array());
  std::map<std::string, std::vector<std::string>> by_remark;
  for (const nlohmann::json& item : verdicts) {
    const std::string row = matrix_row_of(column.verb, text_or_empty(item, "property"), verdicts);
    const std::string verdict = text_or_empty(item, "verdict");
    const std::string note = text_or_empty(item, "note");
    const bool is_bounded = verdict == "unknown" && !bound.empty();
    if (verdict != "holds" && !note.empty())
      by_remark[fmt::format("{}: {}", verdict, note)].push_back(is_bounded ? "k<=" + bound : row);
    if (row == "all" && verdict == "unknown") continue;  // the engine did not run
    VerdictMatrix::Cell& cell = column.cells[row];
    if (cell.verdict.empty() || cell.verdict == "holds" || verdict == "violated")
      cell = {verdict, is_bounded ? "k<=" + bound : verdict, note};
    rows.push_back(row);
  }
  column.covers = engine_scope(result, column);
  for (auto& [remark, names] : by_remark) {
    names.erase(std::unique(names.begin(), names.end()), names.end());
    matrix.remarks.push_back(fmt::format("{} ({}) {}", column.verb, fmt::join(names, ", "), remark));
  }
}

}  // namespace

VerdictMatrix verdict_matrix(const std::vector<nlohmann::json>& results) {
  VerdictMatrix matrix;
  std::vector<std::string> rows;
  std::vector<std::string> model_rows;
  for (const nlohmann::json& result : results) {
    const std::string verb = text_or_empty(result, "verb");
    if (results.size() < 2 || std::ranges::count(matrix.columns, verb, &VerdictMatrix::Column::verb) > 0) return {};
    add_matrix_column(result, matrix, verbs::verb_row(verb).has(verbs::VerbRow::kOfModel) ? model_rows : rows);
    if (matrix.columns.back().covers.empty() || text_or_empty(result, "file") != text_or_empty(results[0], "file"))
      return {};
  }
  rows.insert(rows.end(), model_rows.begin(), model_rows.end());
  for (const std::string& row : rows)
    if (std::ranges::count(matrix.properties, row) == 0) matrix.properties.push_back(row);
  return matrix;
}

}  // namespace parley::cli
