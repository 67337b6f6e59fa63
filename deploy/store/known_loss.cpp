#include "deploy/store/known_loss.hpp"

#include <fstream>
#include <utility>

#include "experiment/kept_files.hpp"
#include "net/tcp/wal.hpp"
#include "support/error.hpp"

namespace parley::deploy {

KnownLoss::KnownLoss(const std::filesystem::path& folder)
    : record_(folder / "lost-requests"), consent_(folder / tcp::kAcceptLossFile), is_accepted_(exists(consent_)) {}

void KnownLoss::require_none() const {
  if (is_accepted_ || !exists(record_)) return;
  std::string loss;
  std::getline(std::ifstream(record_), loss);
  throw EnvironmentError(loss + advice());
}

void KnownLoss::record(const std::string& loss) {
  experiment::write_atomically(record_, loss + "\n", true);
  if (!tcp::sync_parent(record_)) throw EnvironmentError("cannot sync " + record_.string());
}

std::string KnownLoss::advice() const {
  return "; repair it if you can, then create the file " + consent_.string() + " to serve its present data";
}

// The consent goes first: a record that stays only asks for it again.
void KnownLoss::settle() {
  if (!std::exchange(is_accepted_, false)) return;
  remove(consent_);
  remove(record_);
  if (!tcp::sync_parent(consent_)) throw EnvironmentError("cannot sync " + consent_.parent_path().string());
}

}  // namespace parley::deploy
