#include "verbs/command/experiment_of_command.hpp"

#include <algorithm>
#include <fmt/format.h>

#include "modules/installation.hpp"
#include "modules/loaded.hpp"
#include "support/error.hpp"
#include "verbs/attack/attack_instances.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::verbs {
namespace {

// A majority of `n` must be correct, since a protocol may state no resilience.
bool is_accepted(const Command& command, std::uint64_t n) try {
  for (SweepPoint& point : parse_sweep(document_of(command), command.files.front())) {
    Experiment& experiment = point.experiment;
    find_protocol(experiment).validate(experiment);
    if (experiment.n == n && n <= 2 * experiment.t) return false;
  }
  return true;
} catch (const InputError&) {
  return false;
}

bool accepts_size(Command& command, std::uint64_t n, std::uint64_t t) {
  command.experiment = nlohmann::json{{"protocol", modules::user_protocol()}, {"n", n}, {"t", t}}.dump();
  return is_accepted(command, n);
}

// Options that the protocol accepts for a size with one more fault, if it has one. Whoever set a size knows them.
std::string hint_at_larger_size(const Command& command) try {
  const auto sets_size = [](const std::string& one) { return one.starts_with("n=") || one.starts_with("t="); };
  if (std::ranges::any_of(command.settings, sets_size)) return {};
  const std::vector<SweepPoint> points = parse_sweep(document_of(command), command.files.front());
  for (const Experiment& larger : instances_with_next_t(points.front().experiment, {})) {
    Command resized = command;
    resized.settings.insert(resized.settings.end(), {fmt::format("n={}", larger.n), fmt::format("t={}", larger.t)});
    if (is_accepted(resized, larger.n))
      return fmt::format("; --set n={} --set t={} chooses another size", larger.n, larger.t);
  }
  return {};
} catch (const InputError&) {
  return {};  // the verb says what is wrong with the experiment
}

}  // namespace

void imply_experiment(Command& command) {
  constexpr std::uint64_t kLargest = 1000;
  if (std::error_code absent; is_regular_file(command.source / "experiment.json", absent)) {
    command.files = {command.source / "experiment.json"};
  } else {
    std::uint64_t n = 3;
    while (n <= kLargest && !accepts_size(command, n, 1)) ++n;
    if (n > kLargest) accepts_size(command, 4, 1);  // the verb says what is wrong with it
    if (const auto beside = command.source.parent_path() / "experiment.json"; exists(beside, absent))
      modules::note_build(beside.string() + " is used only if the command names it or its folder");
  }
}

void note_implied_size(Command& command) {
  const nlohmann::json document = document_of(command);
  if (!document.contains("n") || !document.contains("t")) return;
  command.implied_size = fmt::format("n = {}, t = {}", document["n"].dump(), document["t"].dump());
  if (command.quiet) return;
  const bool is_one_size = document["n"].is_number_unsigned() && document["t"].is_number_unsigned();
  modules::note_build(fmt::format("checking {} with {}{}{}", modules::user_protocol(), command.implied_size,
                                  command.experiment ? "" : " from " + command.files.front().string(),
                                  is_one_size ? hint_at_larger_size(command) : ""));
}

nlohmann::json document_of(const Command& command) {
  const std::filesystem::path& file = command.files.front();
  if (file.string().ends_with(".trace.jsonl")) return experiment_of(command).document;
  return experiment::read_document(command.experiment ? *command.experiment : support::read_file(file), file,
                                   command.settings);
}

Experiment experiment_of(const Command& command) {
  const std::filesystem::path& file = command.files.front();
  return command.experiment ? experiment::parse_experiment_text(*command.experiment, file, command.settings)
                            : experiment::read_experiment(file, command.settings);
}

}  // namespace parley::verbs
