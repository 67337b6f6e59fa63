#include "verbs/command/same_job.hpp"

#include <dlfcn.h>
#include <fmt/format.h>
#include <map>

#include "experiment/ranks.hpp"
#include "modules/build_cache.hpp"
#include "modules/compiled/compile.hpp"
#include "modules/installation.hpp"
#include "modules/libraries.hpp"
#include "modules/module.hpp"
#include "modules/probes.hpp"
#include "modules/study_entry.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {
namespace {

class JobDigest {
 public:
  void add(const Experiment& experiment) {
    nlohmann::json document = experiment.document;
    for (const char* remark : {"description", "$schema"}) document.erase(remark);
    document = modules::with_digests_of_files(
        document, [&](const std::string& file) { return once(file, modules::digest_of_file); });
    experiments_.push_back(
        modules::digest_of({document.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)}));
    if (experiment.is_plain) return;
    const void* code = experiment.is_study ? static_cast<const void*>(modules::find_study(experiment).name.data())
                                           : modules::loaded_module(find_protocol(experiment).name).table;
    if (const HostedProtocol* hosted = hosted_protocol(); hosted != nullptr && hosted->module->table == code)
      return modules_.push_back(hosted->code);
    if (Dl_info module{}; dladdr(code, &module) != 0)
      modules_.push_back(once(module.dli_fname, modules::digest_of_module));
  }

  void compare() const {
    require_same_file("Parley's library", modules::installation().library);
    require_same_file("the program", "/proc/self/exe");
    require_same_text("the experiment or a file that it names", modules::digest_of(experiments_));
    require_same_text("the protocol's code or its compiler", modules::digest_of(modules_));
  }

  std::map<std::string, std::string> parts() const {
    return {{"the experiment", modules::digest_of(experiments_)},
            {"the protocol's code", modules::digest_of(modules_)}};
  }

 private:
  const std::string& once(const std::string& file, std::string (*digest)(const std::filesystem::path&)) {
    std::string& known = files_[file];
    if (known.empty()) known = digest(file);
    return known;
  }

  std::vector<std::string> experiments_;
  std::vector<std::string> modules_;
  std::map<std::string, std::string> files_;
};

}  // namespace

std::map<std::string, std::string> digests_of_job(const Experiment& experiment) {
  JobDigest job;
  job.add(experiment);
  return job.parts();
}

void require_same_text(std::string_view what, const std::string& text) {
  if (experiment::ranks() == nullptr) return;
  const std::vector<std::string> all = experiment::ranks()->gather(text);
  for (std::size_t rank = 1; rank < all.size(); ++rank)
    if (all[rank] != all[0])
      throw EnvironmentError(fmt::format("MPI ranks 0 and {} differ in {} ('{}' and '{}'); give every rank the same",
                                         rank, what, all[0], all[rank]));
}

void require_same_file(std::string_view what, const std::filesystem::path& file) {
  if (experiment::ranks() != nullptr)
    require_same_text(what, experiment::on_all_ranks([&] { return modules::digest_of_file(file); }));
}

void require_same_job(const Experiment& experiment, bool uses_probe) {
  if (experiment::ranks() == nullptr) return;
  JobDigest job;
  experiment::on_all_ranks([&] { return job.add(experiment), true; });
  job.compare();
  if (!uses_probe || experiment.is_plain || experiment.is_study) return;
  const bool has_probe =
      experiment::on_all_ranks([&] { return modules::probe_of(experiment.protocol).probe != nullptr; });
  require_same_text("the instrumented build", has_probe ? "present" : "missing");
}

void require_same_job(const std::vector<SweepPoint>& points) {
  if (experiment::ranks() == nullptr) return;
  JobDigest job;
  experiment::on_all_ranks([&] {
    for (const SweepPoint& point : points) job.add(point.experiment);
    return true;
  });
  job.compare();
  require_same_text("the kind of experiment", points.front().at.empty() ? "single" : "sweep");
}

}  // namespace parley::verbs
