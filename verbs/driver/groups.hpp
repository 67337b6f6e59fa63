// Sorts examples into the journal's groups, and has each new one saved before it is shrunk.
#pragma once

#include "verbs/driver/driver.hpp"

namespace parley::driver {

class Groups {
 public:
  Groups(const Route& route, const Plan& plan, Journal& journal, Recorder& recorder);

  // For Job::keep. Only the first rank keeps anything, so this is not collective.
  void keep_early(const Example& example);
  // Removes the undecided run that was kept with just this cause, and its files.
  void drop_undecided(const Cause& cause);
  // Returns whether it is a finding that is neither known nor a repeat. Only the rank `owner` can present and shrink
  // the example, so this is collective.
  bool add(const Batch& batch, unsigned owner);
  // Whether a run with all these faults can join a group without being shrunk.
  bool is_familiar(const Cause& cause) const;
  // Whether a shrunk finding with this cause would be a repeat or a known one.
  bool is_old(const Cause& cause) const { return group_of({cause}) != nullptr || is_known({cause}); }
  // Whether there may be several findings.
  bool collects() const { return collects_; }
  // Whether a finding was taken for a known one before it was fully shrunk.
  bool has_doubt() const { return has_doubt_; }
  bool has_failed_to_save() const { return has_failed_to_save_; }

 private:
  bool records() const { return plan_.ranks == nullptr || plan_.ranks->rank() == 0; }
  bool is_known(const Group& group) const;
  void name_unlisted_property(const Batch& batch, Cause& cause) const;
  Group* group_of(const Example& example) const;
  std::string stem_for(const Example& example) const;
  Group new_group(const Example& example, std::string stem) const;
  Batch from_owner(unsigned owner, const std::function<Batch()>& make) const;
  void save(Group& group, const Example& example, unsigned owner);
  void save_draft(const Example& example, unsigned owner);
  std::optional<Group> take_draft();
  Group& place(const Example& example, const std::optional<Group>& draft, bool& is_news);

  const Route& route_;
  const Plan& plan_;
  Journal& journal_;
  Recorder& recorder_;
  bool collects_;           // there may be several findings, so a name has to wait for the cause
  std::string draft_stem_;  // of the group whose run is being shrunk
  std::set<std::string> shrunk_before_;
  bool has_doubt_ = false;
  bool has_failed_to_save_ = false;
};

}  // namespace parley::driver
