// The output folder of a campaign: whose it is, and what happens to the files of earlier ones.
#pragma once

#include "experiment/glance.hpp"
#include "verbs/command/command.hpp"

namespace parley::cli {

inline constexpr std::string_view kJournalExtension = ".journal";

// Keeps other campaigns out of a folder. Unlike PathLock, it ends with this process even while forked children live on.
class CampaignLock {
 public:
  explicit CampaignLock(const std::filesystem::path& folder);
  ~CampaignLock();
  CampaignLock(const CampaignLock&) = delete;
  CampaignLock& operator=(const CampaignLock&) = delete;

  bool is_refused() const { return is_refused_; }

 private:
  int descriptor_ = -1;
  bool is_refused_ = false;
};

// of programs or an unfinished journal, it moves aside, and the result is its new folder. Throws EnvironmentError.
std::filesystem::path clear_earlier_campaign(const Command& command);

}  // namespace parley::cli
