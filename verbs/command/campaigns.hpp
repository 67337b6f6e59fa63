// The campaigns of one command. These are kept in memory; those of the command line are recorded (cli/campaign).
#pragma once

#include <map>

#include "verbs/command/command.hpp"
#include "verbs/driver/driver.hpp"

namespace parley::verbs {

class Campaigns {
 public:
  // What a campaign tests. --resume refuses a journal with other digests.
  struct Subject {
    std::string title;
    std::map<std::string, std::string> digests = {};
    std::string journal = "campaign";
    // More digests, which journals of release 0.8 and earlier lack.
    std::map<std::string, std::string> surroundings = {};
  };

  Campaigns(Command command, const std::atomic<bool>& stop) : command_(std::move(command)), stop_(stop) {}
  Campaigns(const Campaigns&) = delete;
  Campaigns& operator=(const Campaigns&) = delete;
  virtual ~Campaigns() = default;

  // Its output folder may be another than was asked for.
  const Command& command() const { return command_; }

  // If so, findings are saved as they come, and are not in the result. Only then is the subject read.
  virtual bool are_recorded() const { return false; }
  virtual VerbResult run(const driver::Route& route, const driver::Budget& budget, const Subject& subject);
  // For a sweep: --resume renews no budget until that of this journal, the last, is used up.
  virtual void end_with(const std::string& /*journal*/) {}
  // Of the findings that have been saved.
  virtual std::vector<std::string> files() const { return {}; }

 protected:
  // Marks a pass that rests on too few runs.
  void qualify(const driver::Route& route, VerbResult& result) const;

  Command command_;

 private:
  const std::atomic<bool>& stop_;
};

}  // namespace parley::verbs
