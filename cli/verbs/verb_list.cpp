// `list`: protocol by verb, and for every empty cell the reason.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/verbs/verbs.hpp"
#include "modules/catalog.hpp"
#include "support/streams.hpp"
#include "targets/kinds.hpp"
#include "targets/studies/run_study.hpp"
#include "verbs/conform/proof.hpp"
#include "verbs/list/kernels.hpp"

namespace parley::cli {

namespace {

struct Cell {
  bool applies;
  std::string reason;  // of an empty cell, or a remark
};

std::vector<std::pair<std::string, Cell>> row_of(const modules::ProtocolSummary& entry, const Command& command) {
  const bool is_users = entry.file.empty();
  const std::optional<verbs::Proof> proof =
      entry.name.empty() ? std::nullopt : verbs::proof_of(entry.name, is_users ? command.source : "");
  std::vector<std::string> names(entry.models.begin(), entry.models.end());
  const auto cell = [&] {
    return Cell{!names.empty(),
                names.empty() ? std::string(entry.no_model) : fmt::format("{}", fmt::join(names, ", "))};
  };
  const Cell of_automata = cell();
  if (proof) names.push_back(proof->file.filename().string());
  const Cell mapped = proof && is_users && verbs::refinement_of(entry.name) == nullptr ? of_automata : cell();
  if (proof && !proof->scope.empty()) names.back() += " (" + proof->scope + ")";
  return {{"verify", cell()},     {"explore", {true, ""}}, {"simulate", {true, ""}},
          {"attack", {true, ""}}, {"up", {true, ""}},      {"conform", mapped}};
}

std::vector<std::pair<std::string, Cell>> row_of(const modules::StudySummary& entry, const Command&) {
  const std::string computed = "a study: it is computed, and no process runs";
  const std::string unanswered = "the study has no answer for it";
  std::vector<std::pair<std::string, Cell>> row{{"verify", {false, computed}}};
  for (const auto& [verb, answers] :
       {std::pair{"explore", entry.explores}, {"simulate", entry.simulates}, {"attack", entry.attacks}})
    row.push_back({verb, {answers, answers ? "" : unanswered}});
  row.push_back({"up", {false, computed}});
  row.push_back({"conform", {false, computed}});
  return row;
}

// Protocols or studies: a line each, its number of full cells, and the reasons of the others.
template <class Entries>
void add_rows(const Entries& entries, const Command& command, std::string& text, std::string& reasons,
              VerbResult& result) {
  for (const auto& entry : entries) {
    text += fmt::format("{:<22} {:<11}", entry.name, entry.family);
    double cells = 0;
    for (const auto& [verb, cell] : row_of(entry, command)) {
      text += fmt::format(" {:<9}", cell.applies ? "yes" : "-");
      cells += cell.applies ? 1 : 0;
      if (!cell.applies) result.facts[fmt::format("{}.{}", entry.name, verb)] = cell.reason;
      if (!cell.reason.empty()) reasons += fmt::format("  {} {}: {}\n", entry.name, verb, cell.reason);
    }
    text += '\n';
    result.metrics[std::string(entry.name)] = cells;
  }
}

int list_kernels(const Command& command, const std::atomic<bool>& stop) {
  if (command.quiet && !command.json) return experiment::kExitHolds;  // nobody would learn the rates
  const VerbResult kernels =
      modules::plugin<verbs::KernelsPlugin>().measure(command.threads, stop, [&](const std::string& line) {
        if (command.quiet) return;
        support::say("{}\n", line);
        support::flush_output();
      });
  return status_after_storing(experiment::exit_status(kernels),
                              [&] { experiment::store(kernels, command.out, command.json); });
}

int list_kinds(const Command& command) {
  VerbResult result;
  result.verb = "list";
  for (const targets::InputKind& kind : targets::input_kinds()) {
    if (!command.quiet) support::say("{:<31} {:<21} {}\n", kind.name, kind.endings, kind.verbs);
    result.details["kinds"].push_back(
        {{"name", kind.name}, {"endings", kind.endings}, {"verbs", kind.verbs}, {"page", kind.page}});
  }
  experiment::store(result, command.out, command.json);
  return experiment::kExitHolds;
}

}  // namespace

int run_list(const Command& command, const std::atomic<bool>& stop) {
  if (command.own<ListCommand>().kinds) return list_kinds(command);
  if (command.own<ListCommand>().kernels) return list_kernels(command, stop);
  VerbResult result;
  result.verb = "list";
  std::string text = fmt::format("{:<22} {:<11}", "protocol", "family");
  for (const auto& [verb, cell] : row_of(modules::ProtocolSummary{}, command)) text += fmt::format(" {:<9}", verb);
  text += '\n';
  std::string reasons;
  add_rows(modules::protocol_summaries(), command, text, reasons, result);
  add_rows(modules::study_summaries(), command, text, reasons, result);
  if (!command.quiet) support::say("{}\n{}", text, reasons);
  experiment::store(result, command.out, command.json);
  return experiment::kExitHolds;
}

}  // namespace parley::cli
