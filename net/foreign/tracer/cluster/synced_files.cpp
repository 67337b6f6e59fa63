#include "net/foreign/tracer/cluster/synced_files.hpp"

#include <fcntl.h>

namespace parley::tracer {

// The server is running, so any entry may vanish meanwhile.
std::vector<std::filesystem::path> SyncedFiles::files() const {
  std::vector<std::filesystem::path> found;
  std::vector folders{root_};
  std::error_code error;
  for (std::size_t next = 0; next < folders.size(); ++next)
    for (std::filesystem::directory_iterator entry(folders[next], error); entry != end(entry); entry.increment(error)) {
      if (is_directory(entry->symlink_status(error))) folders.push_back(entry->path());
      if (is_regular_file(entry->symlink_status(error))) found.push_back(entry->path());
    }
  return found;
}

void SyncedFiles::sync(const std::filesystem::path& file) {
  if (std::error_code error; !is_regular_file(file, error)) return;
  const Descriptor opened(open(file.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status {};
  if (fstat(opened.get(), &status) != 0) return;
  DiskModel::Contents& copy = copies_[{status.st_dev, status.st_ino}];
  copy.update(differences(opened.get(), copy));
}

void SyncedFiles::sync_all() {
  for (const std::filesystem::path& file : files()) sync(file);
}

void SyncedFiles::cut_power() {
  for (const std::filesystem::path& file : files()) {
    const Descriptor opened(open(file.c_str(), O_WRONLY | O_TRUNC | O_CLOEXEC));
    struct stat status {};
    fstat(opened.get(), &status);
    write_contents(opened.get(), copies_[{status.st_dev, status.st_ino}]);
  }
}

}  // namespace parley::tracer
