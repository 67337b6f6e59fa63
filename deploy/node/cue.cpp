#include "deploy/node/cue.hpp"

#include <sstream>

#include "support/json_text.hpp"

namespace parley::deploy {
namespace {

// By the reader of traces.
world::TraceStep step_of_line(const nlohmann::json& line) {
  std::istringstream lines(support::write_json(world::header_to_json({})) + '\n' + support::write_json(line));
  return world::parse_trace(lines, "a cue").steps.at(0);
}

}  // namespace

std::string write_cue(const Cue& cue) {
  return support::write_json({{"number", cue.number},
                              {"step", world::step_to_json(cue.step)},
                              {"first_sequence", cue.first_sequence},
                              {"payload", cue.payload}});
}

Cue read_cue(const std::string& text) {
  const nlohmann::json cue = nlohmann::json::parse(text);
  return {cue.at("number"), step_of_line(cue.at("step")), cue.at("first_sequence"), cue.at("payload")};
}

std::string write_cue_report(std::uint32_t number, const CueReport& report) {
  return std::to_string(number) + ' ' +
         support::write_json({{"step", world::step_to_json(report.step)},
                              {"payloads", report.payloads},
                              {"refusal", report.refusal},
                              {"failure", report.failure}});
}

bool is_report_of(const std::string& text, std::uint32_t number) {
  return text.starts_with(std::to_string(number) + ' ');
}

CueReport read_cue_report(const std::string& text) {
  const nlohmann::json report = nlohmann::json::parse(text.substr(text.find(' ')));
  return {step_of_line(report.at("step")), report.at("payloads"), report.at("refusal"), report.at("failure")};
}

}  // namespace parley::deploy
