#include "experiment/document.hpp"
#include "targets/studies/options.hpp"
#include "targets/studies/run_study.hpp"

namespace parley::targets {
namespace {

VerbOutcome replay_study_case(const VerbCall& call) {
  const std::filesystem::path& file = file_to_replay(call.command, "case");
  VerbOptions options;
  options.threads = call.command.threads;
  options.stop = &call.stop;
  const nlohmann::json document = support::read_json_file(file);
  return {.result = replay_study(Place(document, file.string()), options), .page = VerbOutcome::Page::kReplayedFile};
}

}  // namespace

Target open_study_case(Command command) {
  static constexpr Target::Verb kVerbs[] = {{"replay", replay_study_case}};
  return {std::move(command), kVerbs};
}

}  // namespace parley::targets
