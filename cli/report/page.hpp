// The page of a folder of results: verdicts, metrics and one diagram a trace or run of a model, in one self-contained
// HTML file that needs no network and fits a phone.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "explain/views/page_frame.hpp"
#include "net/world/trace.hpp"
#include "verbs/verify/model_run.hpp"

namespace parley::cli {

// Below the output folder. It has the last result of each verb and input, for `report`.
inline constexpr const char* kResultsFolder = "results";

struct ReportOptions {
  std::vector<std::string> notes;  // --note
  bool run = false;                // --run
};

struct PageTrace {
  std::string name;
  world::Trace trace;
};

// What a counterexample of a study tells.
struct PageStory {
  std::string name;  // of the file
  std::vector<std::string> lines;
};

struct PageLink {
  std::string text;
  std::string path;  // from the page's folder
};

struct Page {
  std::string title;
  nlohmann::json experiment;            // null when there is none
  std::vector<nlohmann::json> results;  // as `--json` writes them
  std::vector<PageTrace> traces;
  std::vector<verbs::ModelRunFile> model_runs;
  std::vector<PageStory> stories;
  std::vector<PageLink> links;
  std::vector<PageLink> findings = {};
  std::vector<std::string> notes = {};          // the user's paragraphs, at the top
  std::optional<PageTrace> first_finding = {};  // drawn below them
};

std::string to_html(const Page& page);
// InputError: missing, or nothing to show.
Page read_page(const std::filesystem::path& folder);

}  // namespace parley::cli
