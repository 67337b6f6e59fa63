#include "cli/result/explained.hpp"

#include <algorithm>
#include <fmt/ranges.h>
#include <unistd.h>

#include "cli/report/trace/viewer.hpp"
#include "cli/result/ending.hpp"
#include "experiment/ranks.hpp"
#include "explain/views/frame.hpp"
#include "explain/views/trace_text.hpp"
#include "support/streams.hpp"
#include "verbs/command/settle.hpp"

namespace parley::cli {
namespace {

void print_explained(const Command& command, const VerbResult& result, const targets::ExplainedTraces& traces) {
  const bool is_terminal = isatty(STDOUT_FILENO) != 0;
  const bool is_replay = command.verb_has(verbs::VerbRow::kReplays);
  for (const targets::ExplainedTrace& one : traces) {
    if (!one.explanation.property.empty()) {
      for (const std::string& line : explain::explanation_lines(one.explanation, is_replay ? "" : one.replay))
        support::say("{}\n", line);
      support::say_text("\n");
    }
    if (is_replay) support::say_text(explain::steps_text(*one.trace, one.explanation, is_terminal));
  }
  support::say_text(explain::own_lines(result));
  support::say_text(is_terminal ? explain::summary_text(result) : explain::piped_text(result));
}

// The terminal prints a result's own reason among its lines.
explain::Explanation with_reason(explain::Explanation explanation, const VerbResult& result) {
  if (!result.details.contains("reason")) return explanation;
  explain::Section section{"The reason"};
  for (const nlohmann::json& line : result.details.at("reason")) section.facts.push_back({{}, line.get<std::string>()});
  explanation.sections.insert(explanation.sections.begin(), std::move(section));
  return explanation;
}

}  // namespace

const char* label_of_file(const std::filesystem::path& path) {
  if (path.extension() == ".scenario") return "scenario";
  if (path.extension() == ".ta") return "automaton";
  if (path.extension() == ".html") return "page";
  return path.extension() == ".jsonl" ? "trace" : "file";
}

nlohmann::json explained_json(const targets::ExplainedTrace& one) {
  nlohmann::json item = explanation_to_json(one.explanation);
  item["trace"] = one.file.string();
  item["replay"] = one.replay;
  item["text"] = fmt::format("{}\n", fmt::join(explain::explanation_lines(one.explanation, one.replay), "\n"));
  return item;
}

std::string explained_page(const targets::ExplainedTrace& one, const VerbResult& result) {
  nlohmann::json findings = experiment::findings_to_json(result);
  findings["frame"] = explain::frame_text(explain::frame_of(experiment::to_json(result)));
  return viewer_html(*one.trace, with_reason(one.explanation, result), one.replay, findings);
}

int finish_explained(const Command& command, const VerbResult& result, const targets::ExplainedTraces& traces) {
  VerbResult shown = experiment::without_files(result);
  verbs::settle_result(command, shown);
  for (const targets::ExplainedTrace& one : traces)
    if (!one.explanation.property.empty()) shown.details["explanations"].push_back(explained_json(one));
  if (!command.quiet) print_explained(command, shown, traces);
  return end_verb(command, shown, [&] {
    const std::vector<std::filesystem::path> paths = experiment::store(result, command.out, std::nullopt);
    for (const std::filesystem::path& path : paths)
      if (!command.quiet) support::say("{}: {}\n", label_of_file(path), path.string());
    for (const targets::ExplainedTrace& one : traces) {
      const std::filesystem::path page = command.out / explain::viewer_name(one.file);
      experiment::write_text(page, explained_page(one, shown));
      if (!command.quiet) support::say("page: {}\n", page.string());
    }
  });
}

void add_viewers(const Command& command, const std::filesystem::path& folder, const std::filesystem::path& out,
                 Page& page) {
  for (const PageTrace& shown : page.traces) {
    const std::string name = explain::viewer_name(shown.name);
    if (world::is_terse(shown.trace) || name == "index.html") continue;
    const targets::ExplainedTrace one =
        targets::explain_file(command, shown.trace, {folder / shown.name}, shown.trace.violation);
    experiment::write_text(out / name, viewer_html(shown.trace, one.explanation, one.replay, nullptr));
    page.links.push_back({"Step through " + shown.name, name});
    if (!one.explanation.property.empty())
      page.stories.push_back({shown.name, explain::explanation_lines(one.explanation, one.replay)});
  }
}

int finish(const Command& command, const VerbResult& result) {
  const bool is_first = experiment::ranks() == nullptr || experiment::ranks()->rank() == 0;
  return finish_explained(command, result,
                          is_first ? targets::explain_counterexamples(command, result) : targets::ExplainedTraces());
}

}  // namespace parley::cli
