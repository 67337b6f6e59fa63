#include "cli/junit.hpp"

#include <fmt/format.h>
#include <fstream>
#include <unistd.h>

#include "experiment/ranks.hpp"
#include "explain/views/frame.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"

namespace parley::cli {
namespace {

// XML allows neither control characters nor malformed UTF-8. The JSON writer replaces the latter.
std::string junit_text(const std::string& text) {
  std::string out;
  for (const char character : nlohmann::json::parse(support::write_json(text, -1)).get<std::string>()) {
    if (std::string_view("<>&\"").find(character) != std::string_view::npos) {
      out += fmt::format("&#{};", int{character});
    } else {
      out += static_cast<unsigned char>(character) < ' ' && character != '\n' ? ' ' : character;
    }
  }
  return out;
}

std::string junit_details(const nlohmann::json& result, const nlohmann::json& verdict) {
  const std::string evidence = verdict.value("evidence", "");
  std::string text;
  for (const nlohmann::json& explanation : result.value("explanations", nlohmann::json::array()))
    if (explanation.value("trace", "") == evidence ||
        explanation.value("property", "") == verdict.value("property", ""))
      text += explanation.value("text", "");
  return text.empty() ? evidence : text;
}

std::string junit_report(const Command& command, const nlohmann::json& result, const std::string& error) {
  const std::string suite = junit_text(
      command.verb + " " + (command.files.empty() ? result.value("file", "") : command.files.front().string()));
  std::map<std::string_view, int> counts;
  std::string cases;
  const auto add = [&](const nlohmann::json& verdict, std::string_view element) {
    ++counts["tests"];
    ++counts[element];
    cases += fmt::format(R"(    <testcase classname="{}" name="{}" time="{:.3f}">)", suite,
                         junit_text(verdict.value("property", "")), verdict.value("seconds", 0.0));
    const std::string note = junit_text(verdict.value("note", verdict.value("verdict", "")));
    cases += element.empty() ? fmt::format("<system-out>{}</system-out>", note)
                             : fmt::format(R"(<{0} message="{1}">{2}</{0}>)", element, note,
                                           junit_text(junit_details(result, verdict)));
    cases += "</testcase>\n";
  };
  for (const nlohmann::json& verdict : result.value("verdicts", nlohmann::json::array())) {
    const std::string word = verdict.value("verdict", "");
    const std::string reason = verdict.value("reason", "");
    const bool fails = (word == "violated" && reason != "known") || reason == "too_weak";
    add(verdict, word == "holds" ? "" : fails ? "failure" : "skipped");
  }
  if (!error.empty()) add({{"property", command.verb}, {"note", error}}, "error");
  if (const explain::ResultFrame frame = explain::frame_of(result); !frame.verdict.empty())
    cases += fmt::format("    <system-out>{}</system-out>\n", junit_text(explain::frame_text(frame)));
  return fmt::format(R"(<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="{}" tests="{}" failures="{}" errors="{}" skipped="{}" time="{:.3f}">
{}  </testsuite>
</testsuites>
)",
                     suite, counts["tests"], counts["failure"], counts["error"], counts["skipped"],
                     result.value("seconds", 0.0), cases);
}

bool can_be_read_back(const std::filesystem::path& file) {
  const std::filesystem::file_status status = std::filesystem::symlink_status(file);
  return file != "-" && (!exists(status) || is_regular_file(status));
}

}  // namespace

int with_junit(Command& command, const std::function<int()>& verb) {
  const JunitCommand& given = command.own<JunitCommand>();
  if (given.junit.empty() || !experiment::is_first_rank()) return verb();
  const nlohmann::json nothing = nlohmann::json::object();
  if (can_be_read_back(given.junit))
    experiment::write_text(given.junit, junit_report(command, nothing, "parley did not finish"));
  const std::optional<std::filesystem::path> asked = command.json;
  const std::unique_ptr<FILE, int (*)(FILE*)> scratch(std::tmpfile(), &std::fclose);
  if (scratch == nullptr) throw EnvironmentError("cannot make a temporary file for --junit");
  const std::filesystem::path json =
      asked && can_be_read_back(*asked) ? asked->string() : fmt::format("/proc/self/fd/{}", fileno(scratch.get()));
  command.json = json;
  int status = experiment::kExitUnusable;
  try {
    status = verb();
  } catch (const std::exception& error) {
    experiment::write_text(given.junit, junit_report(command, nothing, error.what()));
    throw;
  }
  return status_after_storing(static_cast<experiment::ExitStatus>(status), [&] {
    const nlohmann::json result = nlohmann::json::parse(std::ifstream(json), nullptr, false);
    const bool is_whole = result.is_object() && status != experiment::kExitUnusable;
    experiment::write_text(given.junit, junit_report(command, result.is_object() ? result : nothing,
                                                     is_whole ? "" : "see the standard error of parley"));
    if (asked && asked != json && result.is_object())
      experiment::write_text(*asked, support::write_json(result, 2) + "\n");
  });
}

}  // namespace parley::cli
