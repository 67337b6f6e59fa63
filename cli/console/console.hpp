// The command line as the caller of a target: it prints what the verb tells, and then shows and stores its outcome.
// earlier_findings.hpp looks after what an earlier run of the verb found.
#pragma once

#include "cli/campaign/campaigns.hpp"
#include "targets/core/target.hpp"

namespace parley::cli {

class Console final : public verbs::Listener {
 public:
  explicit Console(Command command) : command_(std::move(command)) {}

  void tell(std::string_view text) override;
  void answer(std::string_view text) override;
  void decided(const std::string& file, const PropertyVerdict& verdict) override;
  verbs::ClusterWatch watch_cluster() override;
  void make_room(const Experiment& experiment, std::string_view verb) override;
  void keep_step(const VerbResult& result) override;
  verbs::Campaigns& open_campaigns(const Command& command, const std::atomic<bool>& stop) override;
  bool owns_program() const override { return true; }
  void give_up(VerbResult& partial) override;

  // Returns the exit status.
  int conclude(targets::VerbOutcome outcome);

 private:
  int show(targets::VerbOutcome& outcome);
  int show_tour(targets::VerbOutcome& tour) const;

  Command command_;
  std::optional<CommandCampaigns> campaigns_;
};

// Opens the command's target, runs its verb, and concludes. Returns the exit status. Throws InputError and
// EnvironmentError.
int run_on_console(const Command& command, const std::atomic<bool>& stop);

}  // namespace parley::cli
