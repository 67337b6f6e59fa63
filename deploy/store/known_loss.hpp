// What a gateway remembers of writes that its cluster has lost. The servers tell a session of a loss only once, so it
// is kept in the file `lost-requests`, until an operator accepts it with a file that the next start uses up.
#pragma once

#include <filesystem>
#include <string>

namespace parley::deploy {

class KnownLoss {
 public:
  // `folder` has the sessions' logs.
  explicit KnownLoss(const std::filesystem::path& folder);

  // Throws EnvironmentError if a loss is known and not accepted.
  void require_none() const;
  bool is_accepted() const { return is_accepted_; }
  // Throws EnvironmentError.
  void record(const std::string& loss);
  // What the operator can do, to follow the text of a loss.
  std::string advice() const;
  // Once every session has opened, and so has told what it knows.
  void settle();

 private:
  std::filesystem::path record_;
  std::filesystem::path consent_;
  bool is_accepted_;
};

}  // namespace parley::deploy
