#include "deploy/hosts/journal.hpp"

#include <fmt/format.h>
#include <fstream>

#include "deploy/fleet/stored_result.hpp"
#include "experiment/kept_files.hpp"
#include "modules/build_cache.hpp"
#include "modules/libraries.hpp"
#include "modules/loaded.hpp"
#include "support/json_text.hpp"

namespace parley::deploy::hosts {

std::filesystem::path Journal::file_of(const Job& job) const {
  const std::string run = fmt::format("{} {} {} {} {}", job.folder.filename().string(), job.seed, job.seconds,
                                      job.length ? job.length->seconds : 0, job.traces);
  return folder_ / modules::digest_of({setting_, run,
                                       support::write_json(modules::with_digests_of_files(job.experiment().document)),
                                       modules::libraries_of_protocol(job.experiment().protocol)});
}

std::optional<VerbResult> Journal::find(const Job& job) const {
  std::ifstream in(*own_.insert(file_of(job)).first);
  try {
    return unpack_result(nlohmann::json::parse(in));
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;  // missing, or cut short by a kill: the run is made again
  }
}

void Journal::keep(const Job& job, const VerbResult& result) const {
  experiment::write_text(file_of(job), support::write_json(pack_result(result)));
}

void Journal::close() const {
  std::error_code ignored;
  for (const std::filesystem::path& file : own_) remove(file, ignored);
  if (!remove(folder_, ignored)) experiment::move_aside_within(folder_.parent_path(), {folder_});
}

}  // namespace parley::deploy::hosts
