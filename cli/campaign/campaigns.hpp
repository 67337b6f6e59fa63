// The campaigns of one command, on any route: where they are recorded, how they resume, and how they are told.
// folder.hpp decides what happens to earlier files, progress.hpp shows how a campaign stands, and conclusion.hpp adds
// its findings to the verb's last lines.
#pragma once

#include "cli/campaign/folder.hpp"
#include "cli/campaign/progress.hpp"
#include "verbs/command/campaigns.hpp"
#include "verbs/driver/driver.hpp"

namespace parley::cli {

class CommandCampaigns final : public verbs::Campaigns, private driver::Recorder {
 public:
  // Reads --known, and takes the output folder, or one below it if another campaign has it. Throws InputError.
  CommandCampaigns(Command command, const std::atomic<bool>& stop);

  bool are_recorded() const override { return true; }
  void end_with(const std::string& journal) override;
  VerbResult run(const driver::Route& route, const driver::Budget& budget, const Subject& subject) override;
  std::vector<std::string> files() const override;
  // Prints and stores the result, and returns the exit status.
  int finish(VerbResult result);

 private:
  bool save(driver::Group& group, const VerbResult& shown) override;
  void discard(const driver::Group& draft) override;
  void note(const driver::Journal& journal, const driver::Group* news) override;

  bool keeps_journal() const { return command_.verb_has(verbs::VerbRow::kCampaign) && is_first_; }
  std::filesystem::path path_of(const std::string& journal) const;
  std::optional<driver::Journal> stored_journal(const std::string& name) const;
  driver::Journal open_journal(const driver::Budget& budget, Subject subject) const;
  void clear_once();
  bool write_files(driver::Group& group, const std::vector<experiment::KeptFile>& files);
  void write_journal(const driver::Journal& journal, bool syncs);
  void complete_pages(const VerbResult& result);
  void complain_once(const std::string& text);
  void print(const VerbResult& result) const;

  driver::Plan plan_;
  bool is_first_;  // of the ranks
  std::optional<CampaignLock> lock_;
  bool must_clear_ = false;
  bool renews_budgets_ = true;
  std::filesystem::path moved_to_;
  std::vector<driver::Journal> journals_;
  std::vector<std::filesystem::path> pages_;
  std::set<std::string> complaints_;

  // Of the campaign that is running.
  std::filesystem::path journal_file_;
  CampaignProgress* progress_ = nullptr;
  double next_write_ = 0;
  std::size_t written_groups_ = 0;
  std::set<std::string> announced_;
};

}  // namespace parley::cli
