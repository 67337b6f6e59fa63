#include "support/privacy.hpp"

#include <atomic>
#include <mutex>
#include <sys/stat.h>

namespace parley::support {
namespace {

// Not the right to enter a folder: public files may be put there later.
constexpr mode_t kOfGroup = S_IRGRP | S_IWGRP;
constexpr mode_t kOfOthers = S_IROTH | S_IWOTH;

// Process-wide, as the umask is.
std::atomic<mode_t> withheld_rights{0};
std::mutex umask_mutex;

void withhold(mode_t rights) {
  const std::lock_guard lock(umask_mutex);
  if ((withheld_rights.fetch_or(rights) & rights) != rights) ::umask(::umask(kOfGroup | kOfOthers) | rights);
}

}  // namespace

void inherit_privacy(const std::filesystem::path& source) {
  struct stat status {};
  if (::stat(source.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return;
  withhold(((status.st_mode & S_IRGRP) == 0 ? kOfGroup : 0) | ((status.st_mode & S_IROTH) == 0 ? kOfOthers : 0));
}

void keep_outputs_private() {
  withhold(kOfGroup | kOfOthers);
}

std::ofstream open_output(const std::filesystem::path& file) {
  struct stat status {};
  const bool is_exposed =
      ::stat(file.c_str(), &status) == 0 && S_ISREG(status.st_mode) && (status.st_mode & withheld_rights) != 0;
  std::ofstream out;
  if (is_exposed && ::chmod(file.c_str(), status.st_mode & ~withheld_rights & ALLPERMS) != 0) {
    out.setstate(std::ios::failbit);
  } else {
    out.open(file, std::ios::binary | std::ios::trunc);
  }
  return out;
}

}  // namespace parley::support
