// The results of the finished runs of a command that has not finished. The same command takes them up again.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>

#include "deploy/hosts/job.hpp"
#include "verbs/sweep/earlier_sweep.hpp"

namespace parley::deploy::hosts {

class Journal {
 public:
  // `setting` is whatever else decides a result: the code, the hosts, the verb.
  Journal(const std::filesystem::path& out, std::string setting)
      : folder_(out / verbs::kUnfinishedRuns), setting_(std::move(setting)) {}

  // For what is known only once the hosts have answered.
  void add_setting(const std::string& more) { setting_ += more; }

  std::optional<VerbResult> find(const Job& job) const;
  void keep(const Job& job, const VerbResult& result) const;
  // The command has finished, so the next one measures anew. What other commands have measured moves aside.
  void close() const;

 private:
  std::filesystem::path file_of(const Job& job) const;

  std::filesystem::path folder_;
  std::string setting_;
  mutable std::set<std::filesystem::path> own_;  // the files of the jobs that were looked for
};

}  // namespace parley::deploy::hosts
